import { type CopySyncOptions, cpSync } from "node:fs";

/**
 * Copies a folder recursively, or a file. On Windows, Node 22.18 to 24.14 copy nothing or crash if a folder's path is not
 * ASCII. Passing a filter makes Node use its JavaScript implementation, which does not have that bug.
 */
export function copyFolder(from: string, to: string, options: CopySyncOptions = {}): void {
	cpSync(from, to, { recursive: true, filter: () => true, ...options });
}
