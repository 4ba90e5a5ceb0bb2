import { atEveryWrite, COURSES } from "./mailroom";

// Rules 9.1, 9.2, 9.3, 9.5, 9.8, 9.9, 9.10, 9.11, 9.16, 10.1, 10.2 and 10.3: every write of every course, and every way
// in which it can go wrong.
export = () => {
	for (const course of COURSES) {
		describe(course.title, () => {
			it("no message is lost or duplicated if the server crashes right before any write", () =>
				atEveryWrite(course, { effect: "crashBefore" }));
			it("no message is lost or duplicated if the server crashes right after any write", () =>
				atEveryWrite(course, { effect: "crashAfter" }));
			it("no message is lost or duplicated if any one write fails", () =>
				atEveryWrite(course, { effect: "failBefore" }));
			it("no message is lost or duplicated if the response to any one write is lost", () =>
				atEveryWrite(course, { effect: "loseAnswer" }));
			it("no message is lost or duplicated if any one write is applied but its request hangs", () =>
				atEveryWrite(course, { effect: "hang", lands: true }));
			for (const seconds of [0.3, 6]) {
				it(`no message is lost or duplicated if any one write is applied ${seconds} s late`, () =>
					atEveryWrite(course, { effect: "landLate", seconds }));
				it(`no message is lost or duplicated if any one write is applied again ${seconds} s later`, () =>
					atEveryWrite(course, { effect: "duplicate", seconds }));
			}
		});
	}
};
