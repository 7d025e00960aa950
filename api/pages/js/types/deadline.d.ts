export type Limits = {
    /**
     * the milliseconds after which the whole call fails with a `TimeoutError`
     */
    timeout?: number;
    /**
     * makes the call fail with the signal's reason
     */
    signal?: AbortSignal;
};
export declare class Deadline {
    #private;
    /** The time runs from now. @param {Limits} [limits] */
    constructor({ timeout, signal }?: Limits);
    /** Returns the milliseconds that are left, which may be Infinity. */
    left(): number;
    /** Throws if the call has to end. */
    check(): void;
    /**
     * Returns the result of some work, or throws as soon as the call has to end. The work's signal tells it to stop.
     * @template T
     * @param {(signal: AbortSignal) => Promise<T>} work
     * @param {number} [most] the milliseconds that this work may take
     * @returns {Promise<T>}
     */
    within<T>(work: (signal: AbortSignal) => Promise<T>, most?: number): Promise<T>;
    /** Waits, or throws as soon as the call has to end. @param {number} milliseconds */
    pause(milliseconds: number): Promise<void>;
}
