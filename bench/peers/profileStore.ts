import ProfileStore from "@rbxts/profile-store";

// A module of the place, so that `Boot` can give each server its own copy of the library.
export = ProfileStore;
