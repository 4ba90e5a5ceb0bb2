import { GroupService, RunService } from "@rbxts/services";
import { TESTERS } from "../../shared/settings";

const RETRY_SECONDS = 10;

/** In a group's game, CreatorId is the group's ID, which an unrelated user can have too. */
let ownerId = game.CreatorType === Enum.CreatorType.User ? game.CreatorId : undefined;
task.spawn(() => {
	while (ownerId === undefined) {
		const [isFound] = pcall(() => (ownerId = GroupService.GetGroupInfoAsync(game.CreatorId).Owner.Id));
		if (!isFound) task.wait(RETRY_SECONDS);
	}
});

export function isTester(player: Player): boolean {
	return RunService.IsStudio() || player.UserId === ownerId || TESTERS.includes(player.UserId);
}
