import type { Address } from "../address.ts";
import { groups } from "../cases.ts";

interface Props {
	readonly address: Address;
	readonly onChange: (next: Partial<Address>) => void;
}

/** Chooses the case. */
export function CaseList({ address, onChange }: Props) {
	return (
		<select
			id="case"
			aria-label="Case"
			value={address.case}
			onChange={({ currentTarget }) => {
				onChange({ case: currentTarget.value, mishaps: [] });
			}}
		>
			{groups.map((group) => (
				<optgroup key={group.title} label={group.title}>
					{group.cases.map(({ id, name }) => (
						<option key={id} value={id}>
							{name}
						</option>
					))}
				</optgroup>
			))}
		</select>
	);
}
