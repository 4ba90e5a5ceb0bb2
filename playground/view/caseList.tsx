import type { Address } from "../address.ts";
import { caseOf, groups } from "../cases.ts";

interface Props {
	readonly address: Address;
	readonly onChange: (next: Partial<Address>) => void;
}

/** Chooses the case. */
export function CaseList({ address, onChange }: Props) {
	return (
		<div class="cases">
			<label for="case">Case</label>
			<select
				id="case"
				value={address.case}
				onChange={({ currentTarget }) => {
					const { id, speed } = caseOf(currentTarget.value);
					onChange({ case: id, speed, mishaps: [] });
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
		</div>
	);
}
