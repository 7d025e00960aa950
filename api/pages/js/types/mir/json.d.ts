export type JSONObject = {
    kind: "object";
    members: Member[];
    text?: undefined;
};
export type Member = {
    name: string;
    bad: boolean;
    literal: string;
    value: Value;
};
export type JSONString = {
    kind: "string";
    literal: string;
    text: string;
    bad: boolean;
};
export type JSONArray = {
    kind: "array";
    items: Value[];
    text?: undefined;
};
export type Plain = {
    kind: "number" | "boolean" | "null";
    literal: string;
    text?: undefined;
};
export type Value = JSONObject | JSONArray | JSONString | Plain;
/**
 * parse reads one value of at most depth levels.
 * @param {Uint8Array} bytes @param {number} depth @returns {Value}
 */
export declare function parse(bytes: Uint8Array, depth: number): Value;
/** lookup gives the value of a member, or undefined. @param {JSONObject} object @param {string} name */
export declare const lookup: (object: JSONObject, name: string) => Value | undefined;
