export type AskedCodes = {
    code?: string;
    views?: string[];
    frames?: string[];
    timeline?: number[];
    seconds?: number;
};
export type Code = {
    text: string;
    video: boolean;
    bits: number[];
};
/** @param {string} given @returns {Code} */
export declare function parse(given: string): Code;
/** @param {Code} asked @param {Code} published */
export declare const similar: (asked: Code, published: Code) => boolean;
/**
 * Grades a match that a node has found, by the rule that nodes use. Show only a strong match as a statement about
 * the reader's file. It throws a TypeError for a malformed code.
 * @param {AskedCodes} asked
 * @param {string[]} signed the codes in the match's record: its crops, its frames, or its one value
 * @returns {{grade: "strong" | "weak" | "layout", sharedSeconds: number}}
 */
export declare function gradeMatch({ code, views, frames, timeline, seconds }: AskedCodes, signed: string[]): {
    grade: "strong" | "weak" | "layout";
    sharedSeconds: number;
};
