// @ts-check
// The results of a class for a spreadsheet, as `lab class ls --format csv` writes them.

/**
 * @typedef {{
 *   number: number, name: string, exercise?: number, exercises: number, missing: string, shown: number[], hints: number, undos: number,
 *   wrongAnswers: number, began?: number, finished?: number,
 * }} Student
 */

const columns = ["student", "name", "exercises done", "exercises", "minutes", "shown by lab", "hints", "undos", "wrong answers", "message"];

/**
 * Quotes a text. An apostrophe keeps a spreadsheet from reading a formula, a number or a date.
 *
 * @param {string} value
 */
function text(value = "") {
  return `"${/^([\p{L}`]|$)/u.test(value) ? "" : "'"}${value.replaceAll('"', '""')}"`;
}

/** @param {Student} student */
function row(student) {
  const { exercises, began, finished } = student;
  const done = finished || !student.exercise ? exercises : student.exercise - 1;
  const minutes = began ? Math.round(((finished ?? Date.now()) - began) / 60_000) : 0;
  return [student.number, text(student.name), done, exercises, minutes, student.shown?.length, student.hints, student.undos, student.wrongAnswers, text(student.missing)];
}

/**
 * Lets the browser save the file.
 *
 * @param {Student[]} students
 * @param {string} name of the class.
 */
export function saveResults(students, name) {
  const lines = [columns, ...students.toSorted((a, b) => a.number - b.number).map(row)].map((cells) => `${cells.join(",")}\r\n`);
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob(["\uFEFF", ...lines], { type: "text/csv" }));
  link.download = `${name}.csv`;
  link.click();
}
