// Generated from api/openapi.yaml by scripts/npm-types. Do not edit.
export interface paths {
    "/assertions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["lookUpAssertions"];
        put?: never;
        post: operations["createAssertion"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/assertions/batch": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["writeAssertions"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/assertions/changes": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["listChanges"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/assertions/lookup": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["lookUpMany"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/assertions/{assertionId}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["getAssertion"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/audit/events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["auditEvents"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/claims": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["findClaims"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["sendEvents"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/issuers/{issuerId}/events/erase": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["eraseEvents"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/issuers/{issuerId}/runs": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["runs"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/links": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["invite"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/resolve": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["resolve"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
}
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        AnyCaseHash: string;
        Lookup: {
            coverage?: components["schemas"]["Coverage"];
            artifactHash: components["schemas"]["Hash"];
            index?: components["schemas"]["IndexProof"];
            records?: components["schemas"]["SuppliedRecords"];
            blocked?: components["schemas"]["Blocks"];
            /** @description Whether the filter `domain` has left out assertions because this node has not been able to check that domain. */
            domainUnchecked?: boolean;
            /** @description Active assertions come before revoked ones, and each group is sorted newest first. A truncated answer and its further pages are ranked instead */
            assertions: components["schemas"]["Assertion"][];
            positions?: components["schemas"]["Positions"];
            /** @description Whether active assertions contradict each other. This is true if one issuer asserts ISSUED_BY and another asserts NOT_ISSUED_BY, or if there is any DISPUTE */
            conflicts: boolean;
            /** @description A human-readable explanation of how to read the answer */
            guidance: string;
            /** @description Present only for the hash of an empty file, to point out that the file is empty */
            notice?: string;
            /**
             * @description There are more assertions than the answer shows
             * @constant
             */
            truncated?: true;
            /** @description Present with `truncated`. To get more assertions, send this cursor with the same hash to GET /assertions. If the ranking changes in the meantime, later pages repeat earlier ones, so that you miss nothing */
            cursor?: string;
            /** @description Present with `truncated`. The number of further assertions that the cursor leads to */
            more?: number;
            /** @description The number of assertions that are left out because this node cannot currently read them. Ask another node for them. `conflicts` takes them into account */
            damaged?: number;
        };
        /** @description Which part of the federation the answer draws on. It is the node's own unsigned statement. */
        Coverage: {
            /** @enum {string} */
            state: "current" | "stale" | "partial";
            /** @description How many logs the answer draws on */
            logs: number;
            /**
             * Format: date-time
             * @description The time up to which the node has every entry of the logs that count, apart from missing logs
             */
            currentAsOf?: string;
            /** @description How many of the logs that count are stale */
            stale?: number;
            /** @description How many of the logs that count are missing */
            missing?: number;
            /** @description How many other logs are stale or missing */
            setAside?: number;
            /** @description How many of the logs that are set aside have entries which a named peer holds and this node does not */
            lacking?: number;
            /** @description Why the state is `partial`, in alphabetical order */
            reasons?: components["schemas"]["CoverageReason"][];
            /** @description The home nodes of issuers in this answer, if their logs are silent, have ended or have been set aside */
            staleHomes?: string[];
            /** @description The nodes whose logs have gone unconfirmed, by default for two minutes, among those to which a chain of named peers leads */
            silent?: {
                /** @description How many nodes are silent */
                nodes: number;
                /** @description How many nodes there are, including this one unless it is a mirror */
                of: number;
                /**
                 * Format: date-time
                 * @description When the longest silence began
                 */
                since: string;
                /** @description The first silent nodes in alphabetical order */
                domains: string[];
            };
            /** @description More than half of the other nodes are silent, or all peers have closed, so another node may have a better answer */
            cutOff?: boolean;
            /** @description The node follows no other, so it has searched only its own records */
            alone?: boolean;
            /** @description This list or history may lack logged claims, because the node cannot confirm their keys. It does not change `state` */
            unverifiedClaims?: boolean;
            /** @description Only a mirror sends it, which has no domain and takes no writes. It is the URL of a public node, for links that people share */
            mirrorOf?: string;
        };
        /**
         * @description Why a log counts as missing: the node has fewer entries than the log has signed for, the log has an unresolved fork, a record of an issuer is held back, or the node has never held all of the log. `catching-up` belongs to no log, and means that a mirror is not ready yet. `damaged` means that a record on the disk of the node cannot be read. `unanswered` means that a shared history lacks the counts of another node.
         * @enum {string}
         */
        CoverageReason: "behind" | "catching-up" | "damaged" | "fork" | "held-back" | "missing-log" | "unanswered";
        Hash: string;
        /** @description With `prove=true`, proves what each log contains about the file, its assertions and their issuers. */
        IndexProof: {
            logs: {
                origin: components["schemas"]["Origin"];
                head?: components["schemas"]["IndexHead"];
                checks?: components["schemas"]["IndexChecks"];
                keys?: components["schemas"]["IndexKey"][];
                /** @enum {string} */
                unproved?: "no-head" | "catching-up" | "fault" | "not-held" | "too-large";
                /** @description The log's node does not count for this node's coverage */
                optional?: boolean;
                selections?: components["schemas"]["IndexSelection"][];
                /** @description The entries of declarations and of selected assertions, which `keys` need not list. */
                unfiled?: components["schemas"]["IndexItem"][];
            }[];
            /** @description The record of each item, and the endorsements and notices about the issuers' keys. Of an issuer's records, only the last is included, and the first to name each domain. `missing` means that the node does not show the record. */
            records: components["schemas"]["FetchedRecord"][];
        };
        /** @description A log's name, in the form `{domain}/mir`. Outside production, `-staging` or `-dev` is added. If the node has had to start a new log, `/2` is added, and so on. */
        Origin: string;
        /** @description A signed note with the log's origin, size and root, the root of its index, and the time in Unix milliseconds. */
        IndexHead: string;
        /** @description The signature lines of mirrors that have recomputed the root. */
        IndexChecks: string[];
        /** @description Proves what a log contains under a name. Without `items`, it proves that the log contains nothing under that name. */
        IndexKey: {
            /** @enum {string} */
            space: "artifact" | "assertion" | "issuer";
            /** @description A SHA-256 in hex, the ID of an assertion or the ID of an issuer */
            name: string;
            /** @description The steps from the leaf to the root, in base64. Each step is a bit (1 byte) and a hash (32 bytes) */
            path?: string;
            /** @description The key and value of the leaf at which the search for an absent key ends, in base64 */
            other?: string;
            /** @description The latest entries under the name, in log order. */
            items?: components["schemas"]["IndexItem"][];
            /** @description The number of entries before `items`, and their hash chain in base64. */
            earlier?: {
                count: number;
                chain: string;
            };
        };
        IndexItem: {
            index: number;
            kind: components["schemas"]["Kind"];
            record: components["schemas"]["Hash"];
            /** @description When the log took the entry. It is present if the proof has several assertions, or a key that has been revoked or stolen. */
            logged?: {
                /** Format: date-time */
                at: string;
                /** @description The hashes of the inclusion proof up to the log's root in the head, in base64 */
                path?: string;
            };
        };
        /** @description `claim`, `key-observation`, `erasure`, `node`, `assertion`, `revocation`, `issuer` or `assertion-metadata`. Skip kinds that you do not know, because more may be added */
        Kind: string;
        /** @description A signed note in which a log lists all of one issuer's assertions about a file. */
        IndexSelection: string;
        /** @description Contains exactly one of `body`, `erased` and `missing`. */
        FetchedRecord: {
            record: components["schemas"]["Hash"];
            kind?: components["schemas"]["Kind"];
            /** @description The signed document, byte for byte */
            body?: string;
            erased?: {
                reason: string;
                /** Format: date-time */
                at: string;
            };
            /** @constant */
            missing?: true;
            /** @description Set together with `missing` if this node withholds the record. Ask another node */
            withheld?: components["schemas"]["Withheld"];
        };
        /** @description The operator of this node has decided not to show something. Other nodes may still show it. */
        Withheld: {
            /** @description The assertion or the issuer that the decision is about */
            id: string;
            /**
             * @description Whether only the free text or the whole record is withheld
             * @enum {string}
             */
            what: "text" | "record";
            by: components["schemas"]["Domain"];
            /** Format: date-time */
            at: string;
            /** @description The reason, in the operator's words */
            reason: string;
            /** @description The operator acts on a legal demand */
            legal?: boolean;
        };
        Domain: string;
        /** @description The `proof` of `GET /assertions/{assertionId}` for each ID, with null for every receipt. A look-up has it only with `records=true`. The node stops adding records after about 8 KiB for each file in the request, so fetch any assertion that is missing. */
        SuppliedRecords: {
            [key: string]: Record<string, unknown>;
        };
        /** @description The operator's blocks that may have kept records out of this answer. Other nodes decide for themselves, so ask one of them. */
        Blocks: {
            /** @description A domain, which includes its subdomains, or an issuer's ID */
            target: string;
            /** @description The operator's reason; empty if the block is lifted */
            reason: string;
            /**
             * Format: date-time
             * @description When the operator decided; absent for a block from the node's blocklist file
             */
            at?: string;
            /**
             * @description The node has removed the records that it held
             * @constant
             */
            purged?: true;
            /**
             * @description The node accepts new records again
             * @constant
             */
            lifted?: true;
        }[];
        Assertion: {
            id: components["schemas"]["AssertionId"];
            /** @description `WITHHELD` stands in for the type of an assertion that this node withholds as a whole. */
            type: components["schemas"]["AssertionType"] | "WITHHELD";
            issuer: components["schemas"]["IssuerStanding"];
            withheld?: components["schemas"]["Withheld"];
            /** @description The scope that the issuer signed */
            scope: string | null;
            /** @description The signed context if there is one, and otherwise the unsigned context */
            context: string | null;
            /**
             * Format: date-time
             * @description When the issuer's home node accepted the assertion, by that node's clock
             */
            createdAt: string;
            /**
             * Format: date-time
             * @description When this node accepted the assertion. Present only if that was more than a day after `createdAt`. A home node can backdate its entries, so nothing proves that the assertion existed before this time. Nodes that mirrored the home node promptly leave this member out
             */
            seenAt?: string;
            revoked: boolean;
            /** @description Whether `context` was signed, or null if there is no context */
            contextSigned: boolean | null;
            signed: components["schemas"]["SignedMembers"];
            metadata: components["schemas"]["PublicMetadata"];
            keyFingerprint: components["schemas"]["Hash"];
            anchor: components["schemas"]["Anchor"];
            /** @description The anchored key that endorsed the signing key */
            endorsedBy?: components["schemas"]["Hash"];
            revocationAnchor?: components["schemas"]["Anchor"];
            /** @description A logged revocation that does not count, because its key was not anchored or had been stolen. The assertion is still active. */
            reportedRevocation?: {
                /**
                 * Format: date-time
                 * @description When the home node logged the revocation, or when a direct revocation was signed
                 */
                at: string;
                /** @enum {string} */
                revocation: "REVOKED" | "SUPERSEDED";
                reason?: string;
                keyFingerprint: components["schemas"]["Hash"];
            };
            /** Format: date-time */
            revokedAt?: string;
            /**
             * Format: date-time
             * @description When the key was revoked; absent for a valid key
             */
            keyRevokedAt?: string;
            /**
             * Format: date-time
             * @description The time from which others may have had the key, according to the issuer. Anything signed since then may not be from the issuer
             */
            keyCompromisedAt?: string;
            /**
             * Format: date-time
             * @description The date in the domain's latest compromise notice about the key that counts. It replaces `keyCompromisedAt` for all that was logged before `keyRevokedAt`
             */
            keyStolenSince?: string;
            /**
             * @description The assertion was logged after its domain had revoked the key, or after the time from which the domain says that the key was stolen
             * @constant
             */
            keyStolen?: true;
            /**
             * @description The revocation, or else the reported revocation, was logged while its key was revoked or reported as stolen
             * @constant
             */
            revocationKeyStolen?: true;
            /** @description The domain of another node, if only its log shows that the revocation preceded the end of its key */
            revocationDatedBy?: string;
            /**
             * @description Another node has logged a revocation of this active assertion, and this node cannot tell whether its key spoke for the domain then
             * @constant
             */
            revocationUndecided?: true;
            /** @description The name that the issuer had when the assertion was logged. Absent if that is its current name */
            nameWhenLogged?: string;
            /** @description The domain that the issuer held when the assertion was logged. It is present only if that differs from `issuer.verification`, and then it takes precedence. */
            domainWhenLogged?: {
                /** @description The domain. Absent if the issuer had no verified domain */
                domain?: string;
                /**
                 * Format: date-time
                 * @description Since when the domain had been verified
                 */
                since?: string;
                /**
                 * @description What has happened since: the token has gone, the issuer has verified another domain, another issuer has verified this domain, the issuer has verified its domain only later, or the home has dropped the verification although the token is still there
                 * @enum {string}
                 */
                change: "lapsed" | "replaced" | "succeeded" | "added" | "dropped";
                /** Format: date-time */
                changedAt?: string;
                /**
                 * @description The same as in `issuer.verification`
                 * @constant
                 */
                firstSight?: true;
                /**
                 * Format: date-time
                 * @description The same as in `issuer.verification`
                 */
                inheritedSince?: string;
                /** @description The domain to which the issuer has since moved, if it has signed that change. The assertion is then found under both domains */
                movedTo?: string;
                /** @description Only the issuer's home says that the issuer held the domain at that time */
                unconfirmed?: boolean;
            };
            /** @enum {string} */
            revocation?: "REVOKED" | "SUPERSEDED";
            /** @description The reason that the issuer signed. Absent if the issuer gave none */
            revocationReason?: string;
            supersededBy?: components["schemas"]["AssertionId"];
            /** @description The file's SHA-256. Absent in answers about one file */
            artifactHash?: components["schemas"]["Hash"];
            /** @description The private note, which is shown only with the issuer's own API key */
            note?: string;
            /** @description The file's name, which is as private as the note */
            originalFilename?: string;
        };
        /** @description `assertion_` followed by the hex SHA-256 of the payload in canonical form. The ID is the same on every node. */
        AssertionId: string;
        /** @enum {string} */
        AssertionType: "ISSUED_BY" | "NOT_ISSUED_BY" | "DISPUTE" | "ROLE_SCOPE" | "INTENT" | "METHOD" | "LICENSED_TO" | "TRANSFORMED_BY";
        /** @description Who an issuer is, as this node sees it. */
        IssuerStanding: {
            id: components["schemas"]["IssuerId"];
            /** @description The issuer's name, or null if it is unknown or withheld */
            name: string | null;
            withheld?: components["schemas"]["Withheld"];
            status: components["schemas"]["Badge"];
            verified: boolean;
            /** @description The issuer's home lists a domain that this node has not been able to check in DNS. Absent otherwise */
            domainUnchecked?: boolean;
            /** @description This node has had no room to remember which keys the issuer's domain publishes, so the anchor `home` says nothing about that domain. Absent otherwise */
            anchorsUnchecked?: boolean;
            /** @description This node has seen one of the issuer's domains publish one of its keys. Absent otherwise */
            hasAnchoredKey?: boolean;
            /** @description The domain of the issuer's home node, which vouches for its name and keys */
            home: string | null;
            movedTo?: components["schemas"]["Move"];
            movedFrom?: components["schemas"]["Move"];
            /** @description The old home logged the assertion after the issuer had left, so it does not speak for the issuer */
            afterMove?: boolean;
            /** @description The issuer's most recent former names, newest first */
            formerNames?: components["schemas"]["FormerName"][];
            /** @description There are, or may be, older names than those in `formerNames` */
            moreNames?: boolean;
            /**
             * Format: date-time
             * @description When the issuer took its current name, or when this node learned of the change. Absent if the issuer has never had a name that looks different
             */
            namedSince?: string;
            /** @description Domain-verified issuers of other registrable domains that have the same name or a similar domain, one for each registrable domain. Absent if there are none. */
            namesakes?: {
                /** @description The issuers that have had the name or the domain longest come first. */
                issuers: {
                    issuerId: components["schemas"]["IssuerId"];
                    domain: string;
                    name: string;
                    /**
                     * Format: date-time
                     * @description Since when the namesake's domain has been verified
                     */
                    since: string;
                    /** @description The two names look the same, or one of them contains the other */
                    sameName?: boolean;
                    /** @description One name only contains the other */
                    partOfName?: boolean;
                    /**
                     * @description This node came too late to tell which of the two domains was verified first
                     * @constant
                     */
                    orderUnknown?: true;
                    /** @description The two domains look alike */
                    similarDomain?: boolean;
                    /**
                     * Format: date-time
                     * @description When the namesake took the shared name, if that was after `since`
                     */
                    namedSince?: string;
                    /**
                     * Format: date-time
                     * @description When the namesake gave up the shared name. `name` is its current name
                     */
                    namedUntil?: string;
                    /** @description The shared name, if it is one of the issuer's former names and not its current name */
                    formerName?: string;
                }[];
                /** @description How many more namesakes the node knows */
                more?: number;
            };
            /** @description How the issuer was verified. `domain` means that this node itself found the issuer's token in that domain's DNS. `activity` means that the home node states that the issuer has been active for a long time without disputes. */
            verification: {
                /** @enum {string} */
                by: "domain" | "activity";
                domain?: components["schemas"]["Domain"];
                vouchedBy?: string;
                /**
                 * Format: date-time
                 * @description The time that the home node states. If this node first saw the domain's token more than a day later, it gives that time instead
                 */
                since?: string;
                /**
                 * @description `since` is only when this node first saw the token, so the domain may have been verified earlier
                 * @constant
                 */
                firstSight?: true;
                /**
                 * Format: date-time
                 * @description Since when an earlier domain had been verified, if the issuer has signed its change to this one. It then counts as the age
                 */
                inheritedSince?: string;
                /**
                 * @description This node knows that the domain has been verified for less than 30 days. A first sight alone does not show that
                 * @constant
                 */
                recent?: true;
                /**
                 * @description The resolver of this mirror hides the domain, so the mirror relies on its named nodes
                 * @constant
                 */
                byNamedNodes?: true;
            } | null;
            /** @description Human-readable details of the verification. Present only in the answer about one issuer */
            detail?: string;
        };
        /** @description `issuer_` followed by 32 hex digits. The ID is derived from the home node's domain and a nonce, so no other node can take it over. */
        IssuerId: string;
        /**
         * @description A `VERIFIED` issuer has been verified by its domain or its activity. An `UNVERIFIED` issuer has only registered. A `RESTRICTED` issuer is under review. A `SUSPENDED` issuer is blocked from publishing.
         * @enum {string}
         */
        Badge: "VERIFIED" | "UNVERIFIED" | "RESTRICTED" | "SUSPENDED";
        /** @description Another ID of an issuer that has moved. `movedTo` names the current ID, and `movedFrom` names the previous ID. An old ID shows the name, status and verification of the current ID. */
        Move: {
            issuerId: components["schemas"]["IssuerId"];
            home: string;
            /**
             * Format: date-time
             * @description When the issuer signed the move
             */
            at: string;
            /** @description The domain of another node, if only its log shows that the move preceded the end of its key */
            datedBy?: string;
        };
        FormerName: {
            name: string;
            /** Format: date-time */
            since: string;
            /** Format: date-time */
            until: string;
        };
        /** @description What the issuer signed, besides the artifact, the type and its own ID. */
        SignedMembers: {
            timestamp: string;
            scope?: string;
            context?: string;
            disputes?: components["schemas"]["AssertionId"];
            supersedes?: components["schemas"]["AssertionId"];
            artifactMimeType?: string;
            artifactByteSize?: number;
        };
        /** @description Unsigned metadata, which the issuer can edit, or null if there is none. */
        PublicMetadata: {
            displayName?: string;
            /** @description A name that a home without `privateFileNames` has published */
            originalFilename?: string;
            artifactMimeType?: string;
            artifactByteSize?: number;
            context?: string;
            tags?: string[];
        } | null;
        /**
         * @description Who vouches for a key, as far as this node has seen. `domain` means that the issuer's domain publishes the key. `endorsement` means that an anchored key has endorsed it, or vouches for its past. `home` means that only the issuer's home node lists it
         * @enum {string}
         */
        Anchor: "domain" | "endorsement" | "home";
        /** @description What each domain in this answer says, in reading order. Each issuer without a domain has a position too. The domain that has been verified longest comes first, and the other leading positions follow it. Later pages do not have this member. */
        Positions: {
            /** @description Absent for an issuer without a verified domain */
            domain?: string;
            /**
             * @description The domain has confirmed other keys, but not the one that signed, so this is not the domain's own position
             * @constant
             */
            unconfirmed?: true;
            /** @description The assertion that states the position */
            assertion: components["schemas"]["AssertionId"];
            type: components["schemas"]["AssertionType"];
            /** @constant */
            withdrawn?: true;
            /** @description The file that the assertion is about, if that is only a similar file */
            similar?: components["schemas"]["Hash"];
            /** @description The domain's denial of a similar file or, if the position is such a denial, its claim to another similar file */
            also?: components["schemas"]["AssertionId"];
            /**
             * @description A record behind the position was logged while its key is said to have been stolen
             * @constant
             */
            caution?: true;
            /**
             * @description The position gets a sentence of its own, even in a short answer
             * @constant
             */
            leading?: true;
            /**
             * @description The position contradicts the first one
             * @constant
             */
            contradicts?: true;
            /**
             * @description The domain may have been verified longer than that of the first position
             * @constant
             */
            orderUnknown?: true;
        }[];
        /** @description What is asserted about files that look alike. Nothing in this answer is about the file itself. */
        Similar: {
            coverage?: components["schemas"]["Coverage"];
            blocked?: components["schemas"]["Blocks"];
            /** @description Whether the filter `domain` has left out assertions because this node has not been able to check that domain. */
            domainUnchecked?: boolean;
            positions?: components["schemas"]["Positions"];
            similarTo: string;
            bits: number;
            /** @description The greatest distance that counts as a match */
            threshold: number;
            /** @description How many views of a picture were compared, including the picture itself */
            views?: number;
            /** @description How many frames of a video were compared */
            frames?: number;
            /** @description How many keypoints were searched for */
            keypoints?: number;
            /** @description How many marks of sound were searched for. If the request has nothing else, `similarTo` is empty and `bits` is 0 */
            sound?: number;
            /** @description There may be more matches */
            truncated: boolean;
            /** @description To get more matches, send this cursor with the same codes and filters */
            cursor?: string;
            /** @description How many more matches the cursor leads to. If there are thousands of similar codes, the number also includes some whose assertions were revoked */
            more?: number;
            guidance: string;
            /** @description The matches, with verified issuers first. Home nodes and issuers take turns, each starting with its nearest match. If the matches do not all fit, they are ranked like assertions. */
            similar: {
                artifactHash: components["schemas"]["Hash"];
                /** @description The number of bits that differ */
                distance: number;
                /** @description The content code, as stated by the issuer */
                code: string;
                /**
                 * @description Which of the issuer's codes matched: the code of the whole file, of a crop of the picture, of one frame of the video, or of frames that agree with the frames in the request. Only a candidate can have `keypoints` or `sound`: its `record` is then the attachment, its `code` is empty and its `distance` is 0
                 * @enum {string}
                 */
                matched: "whole" | "crop" | "frame" | "frames" | "keypoints" | "sound";
                /** @description How many of the issuer's frames agree */
                frames?: number;
                /**
                 * @description The code was logged while its key is reported to have been stolen
                 * @constant
                 */
                keyStolen?: true;
                /**
                 * @description Only a `strong` match gives its issuer a position. `weak` means possibly related, and `layout` that only the layout is known to be alike
                 * @enum {string}
                 */
                grade?: "strong" | "weak" | "layout";
                /** @description For how long the video in the request shows the issuer's frames, if the request has a timeline */
                sharedSeconds?: number;
                /** @description The code in the request that `distance` refers to, unless that code is `similarTo` */
                nearestTo?: string;
                /** @description The code as it was signed. Its kind is `content-code` for a whole file, and otherwise `further-codes` */
                record: string;
                receipt: string | null;
                /** @description The active assertions of the issuer that signed the code, or under `withdrawn` its revoked ones */
                assertions: components["schemas"]["Assertion"][];
                /** @description The record of the picture's detail code, if the issuer has published one. The reader compares its copy with it */
                detail?: string;
                /** @description The record of the attachment with the picture's keypoints, if it has those and a detail code */
                keypoints?: string;
                /** @description The records of the other attachments that are in force, one for each name, such as the codes of a video's frames and sound. Only a search for a recording gets them */
                attachments?: string[];
                /** @description How many similar files of the same domain are neither matches nor candidates. Only the first page of a search with keypoints has it */
                more?: number;
            }[];
            /** @description Similar files with the assertions that a verified domain has revoked without a successor. Only the first page has this member, and only if there are any. */
            withdrawn?: {
                artifactHash: components["schemas"]["Hash"];
                /** @description The number of bits that differ */
                distance: number;
                /** @description The content code, as stated by the issuer */
                code: string;
                /**
                 * @description Which of the issuer's codes matched: the code of the whole file, of a crop of the picture, of one frame of the video, or of frames that agree with the frames in the request. Only a candidate can have `keypoints` or `sound`: its `record` is then the attachment, its `code` is empty and its `distance` is 0
                 * @enum {string}
                 */
                matched: "whole" | "crop" | "frame" | "frames" | "keypoints" | "sound";
                /** @description How many of the issuer's frames agree */
                frames?: number;
                /**
                 * @description The code was logged while its key is reported to have been stolen
                 * @constant
                 */
                keyStolen?: true;
                /**
                 * @description Only a `strong` match gives its issuer a position. `weak` means possibly related, and `layout` that only the layout is known to be alike
                 * @enum {string}
                 */
                grade?: "strong" | "weak" | "layout";
                /** @description For how long the video in the request shows the issuer's frames, if the request has a timeline */
                sharedSeconds?: number;
                /** @description The code in the request that `distance` refers to, unless that code is `similarTo` */
                nearestTo?: string;
                /** @description The code as it was signed. Its kind is `content-code` for a whole file, and otherwise `further-codes` */
                record: string;
                receipt: string | null;
                /** @description The active assertions of the issuer that signed the code, or under `withdrawn` its revoked ones */
                assertions: components["schemas"]["Assertion"][];
                /** @description The record of the picture's detail code, if the issuer has published one. The reader compares its copy with it */
                detail?: string;
                /** @description The record of the attachment with the picture's keypoints, if it has those and a detail code */
                keypoints?: string;
                /** @description The records of the other attachments that are in force, one for each name, such as the codes of a video's frames and sound. Only a search for a recording gets them */
                attachments?: string[];
                /** @description How many similar files of the same domain are neither matches nor candidates. Only the first page of a search with keypoints has it */
                more?: number;
            }[];
            /** @description Files that count only once the reader has compared its copy with their detail or sound codes: up to 30 similar ones that did not fit, and up to ten that may share a part with the copy. Only the first page of a search with keypoints or sound has this member. */
            candidates?: {
                artifactHash: components["schemas"]["Hash"];
                /** @description The number of bits that differ */
                distance: number;
                /** @description The content code, as stated by the issuer */
                code: string;
                /**
                 * @description Which of the issuer's codes matched: the code of the whole file, of a crop of the picture, of one frame of the video, or of frames that agree with the frames in the request. Only a candidate can have `keypoints` or `sound`: its `record` is then the attachment, its `code` is empty and its `distance` is 0
                 * @enum {string}
                 */
                matched: "whole" | "crop" | "frame" | "frames" | "keypoints" | "sound";
                /** @description How many of the issuer's frames agree */
                frames?: number;
                /**
                 * @description The code was logged while its key is reported to have been stolen
                 * @constant
                 */
                keyStolen?: true;
                /**
                 * @description Only a `strong` match gives its issuer a position. `weak` means possibly related, and `layout` that only the layout is known to be alike
                 * @enum {string}
                 */
                grade?: "strong" | "weak" | "layout";
                /** @description For how long the video in the request shows the issuer's frames, if the request has a timeline */
                sharedSeconds?: number;
                /** @description The code in the request that `distance` refers to, unless that code is `similarTo` */
                nearestTo?: string;
                /** @description The code as it was signed. Its kind is `content-code` for a whole file, and otherwise `further-codes` */
                record: string;
                receipt: string | null;
                /** @description The active assertions of the issuer that signed the code, or under `withdrawn` its revoked ones */
                assertions: components["schemas"]["Assertion"][];
                /** @description The record of the picture's detail code, if the issuer has published one. The reader compares its copy with it */
                detail?: string;
                /** @description The record of the attachment with the picture's keypoints, if it has those and a detail code */
                keypoints?: string;
                /** @description The records of the other attachments that are in force, one for each name, such as the codes of a video's frames and sound. Only a search for a recording gets them */
                attachments?: string[];
                /** @description How many similar files of the same domain are neither matches nor candidates. Only the first page of a search with keypoints has it */
                more?: number;
            }[];
        };
        NewAssertion: {
            payload: components["schemas"]["Payload"];
            signature: components["schemas"]["Signature"];
            keyFingerprint?: components["schemas"]["MaybeFingerprint"];
            /** @enum {string|null} */
            algorithm?: "Ed25519" | "ES256" | null;
            displayName?: components["schemas"]["DisplayName"];
            originalFilename?: components["schemas"]["OriginalFilename"];
            artifactMimeType?: components["schemas"]["ArtifactMimeType"];
            artifactByteSize?: components["schemas"]["ArtifactByteSize"];
            note?: components["schemas"]["Note"];
            noContentCode?: components["schemas"]["NoContentCode"];
            tags?: components["schemas"]["Tags"];
            context?: components["schemas"]["Context"];
        };
        /** @description The payload as an object, or as a string that holds exactly the bytes that were signed. */
        Payload: components["schemas"]["AssertionPayload"] | components["schemas"]["PayloadText"];
        /** @description The content that the issuer signs. Other members are refused. */
        AssertionPayload: {
            /** @constant */
            version: 1;
            artifactHash: components["schemas"]["AnyCaseHash"];
            type: components["schemas"]["AssertionType"];
            issuerId: components["schemas"]["IssuerId"];
            /** @description A signed time (RFC 3339), within 5 minutes of the node's time */
            timestamp: string;
            scope?: string;
            context?: string;
            /** @description The assertion that is disputed */
            disputes?: string;
            /** @description The assertion that this one replaces. See the supersede route */
            supersedes?: string;
            artifactMimeType?: string;
            artifactByteSize?: number;
        };
        /** @description A payload's JSON as a string, which holds exactly the bytes that were signed. */
        PayloadText: string;
        /** @description The signature in base64 or base64url, with or without padding. An ES256 signature can be the raw 64 bytes (WebCrypto) or DER (OpenSSL). */
        Signature: string;
        /** @description The fingerprint of the issuer's key that signed. If you leave it out, the node tries each key. */
        MaybeFingerprint: string | null;
        /** @description A public title. The node drops one that repeats the request's `originalFilename`, or begins with its first 100 characters */
        DisplayName: string | null;
        /** @description The file's name, for the issuer's team. It never leaves the home node, and applies to all of the issuer's assertions about the file. A new assertion sets it only if the file has no name yet */
        OriginalFilename: string | null;
        /** @description The file's media type, such as image/jpeg */
        ArtifactMimeType: string | null;
        /** @description The file's size in bytes */
        ArtifactByteSize: number | null;
        /** @description A private note for the issuer's team. It never leaves the home node */
        Note: string | null;
        /** @description True marks the file as one for which the issuer publishes no content codes. The mark never leaves the home node, where `POST /assertions/check` reports it. Only an edit removes it */
        NoContentCode: boolean | null;
        Tags: string[] | null;
        /** @description Public context, which is not signed */
        Context: string | null;
        RunId: string;
        WrittenAssertion: {
            assertion: components["schemas"]["Assertion"];
            /**
             * @description The same record was written before, and the answer describes that earlier record
             * @constant
             */
            duplicate?: true;
            origin?: components["schemas"]["Origin"];
            /** @description The index of the assertion, revocation or edit in the log */
            index?: number;
            receipt?: components["schemas"]["Receipt"];
            revocationReceipt?: components["schemas"]["Receipt"];
            /** @description A public link to everything that is asserted about the file */
            lookup: string;
        };
        /**
         * @description Proof that the record is in the log, as C2SP tlog-proof text. It contains the entry, its
         *     index, the inclusion proof and the signed checkpoint. `mir receipt verify` checks it
         *     offline.
         */
        Receipt: string;
        Metadata: {
            displayName?: components["schemas"]["DisplayName"];
            originalFilename?: components["schemas"]["OriginalFilename"];
            artifactMimeType?: components["schemas"]["ArtifactMimeType"];
            artifactByteSize?: components["schemas"]["ArtifactByteSize"];
            note?: components["schemas"]["Note"];
            noContentCode?: components["schemas"]["NoContentCode"];
            tags?: components["schemas"]["Tags"];
            context?: components["schemas"]["Context"];
        };
        /** @description The payload is `{"version":1,"action":"REVOKE","assertionId","issuerId","timestamp","reason"?}`, as an object or as the string that was signed. */
        SignedRevocation: {
            payload: components["schemas"]["RevocationPayload"] | components["schemas"]["PayloadText"];
            signature: components["schemas"]["Signature"];
            keyFingerprint?: components["schemas"]["MaybeFingerprint"];
            /** @enum {string|null} */
            algorithm?: "Ed25519" | "ES256" | null;
        };
        /** @description The content that the issuer signs to revoke an assertion. Other members are refused. */
        RevocationPayload: {
            /** @constant */
            version: 1;
            /**
             * @description Only the supersede route takes SUPERSEDE
             * @enum {string}
             */
            action: "REVOKE" | "SUPERSEDE";
            assertionId: components["schemas"]["AssertionId"];
            issuerId: components["schemas"]["IssuerId"];
            /** @description A signed time (RFC 3339), within 5 minutes of the node's time */
            timestamp: string;
            reason?: string;
        };
        WriteResult: {
            /** @description The position of the write in the request, from 0 */
            index: number;
            /** @description 201 for a new write, 200 for a duplicate or an edit, or the status of the refusal */
            status: number;
            /** @description The link to share, for an assertion or a supersession */
            lookup?: string;
            proven?: components["schemas"]["ProvenAssertion"];
            error?: string;
            hint?: string;
            code?: components["schemas"]["Code"];
            /** @description In how many seconds the same write can succeed */
            retryAfter?: number;
        };
        ProvenAssertion: {
            coverage?: components["schemas"]["Coverage"];
            assertion: components["schemas"]["Assertion"];
            index?: components["schemas"]["IndexProof"];
            /** @description Everything that you need to verify the answer offline with the key of the home node's log (`mir assertion verify`). */
            proof: {
                /** @description The assertion's record, which contains the signed bytes, the signature and the key's fingerprint */
                record: string;
                receipt: components["schemas"]["MaybeReceipt"];
                /** @description The issuer's record, signed by the home node */
                issuer?: string;
                issuerReceipt?: components["schemas"]["MaybeReceipt"];
                revocation?: components["schemas"]["ProvenRecord"];
                reportedRevocation?: components["schemas"]["ProvenRecord"];
                successor?: components["schemas"]["ProvenRecord"];
                /** @description The proof lacks the record of the issuer or of the successor, so it cannot be verified */
                withheld?: components["schemas"]["Withheld"];
                /** @description The signed records by which the issuer has moved, or has revoked the key without its home. */
                migration?: {
                    /** @description The moves, oldest first */
                    moves?: string[];
                    /** @description The records of the issuer's other IDs */
                    issuers?: string[];
                    keyRevocations?: string[];
                };
                metadata?: components["schemas"]["ProvenRecord"];
            };
            /** @description The private note, which is shown only with the issuer's own API key */
            note?: string | null;
            /** @description The file's name, which is as private as the note */
            originalFilename?: string | null;
        };
        /** @description The same as Receipt, but null until this node has the whole log that contains the record. */
        MaybeReceipt: string | null;
        ProvenRecord: {
            record: string;
            receipt: components["schemas"]["MaybeReceipt"];
        };
        /**
         * @description The protocol's code for a rejection.
         * @enum {string}
         */
        Code: "INVALID_SCHEMA" | "CANONICALIZATION_ERROR" | "KEY_NOT_FOUND" | "INVALID_SIGNATURE" | "KEY_EXPIRED" | "CLAIM_EXPIRED" | "DOMAIN_MISMATCH";
        ManyAssertions: {
            records?: components["schemas"]["SuppliedRecords"];
            coverage?: components["schemas"]["Coverage"];
            /** @description The results, keyed by hash in lower case. */
            results: {
                [key: string]: components["schemas"]["LookupEntry"];
            };
            meta: {
                hashesRequested: number;
                /** @description The number of hashes, not counting repeats */
                hashesQueried: number;
            };
        };
        LookupEntry: {
            artifactHash: components["schemas"]["Hash"];
            blocked?: components["schemas"]["Blocks"];
            /** @description Whether the filter `domain` has left out assertions because this node has not been able to check that domain. */
            domainUnchecked?: boolean;
            assertions: components["schemas"]["Assertion"][];
            positions?: components["schemas"]["Positions"];
            conflicts: boolean;
            hasConflicts: boolean;
            guidance: string;
            /** @description The same as in the answer about one file */
            notice?: string;
            /** @constant */
            truncated?: true;
            /** @description The same as in the answer about one file. Send it to GET /assertions */
            cursor?: string;
            /** @description The same as in the answer about one file */
            more?: number;
            /** @description The same as in the answer about one file */
            damaged?: number;
        };
        AuditRow: {
            /** Format: date-time */
            "@timestamp": string;
            ecs: {
                version: string;
            };
            event: {
                sequence: number;
                category: string[];
                action: string;
                outcome: string;
            };
            http?: {
                request: {
                    id?: string;
                    method: string;
                };
                response: {
                    status_code: number;
                };
            };
            trace?: {
                /** @description The trace ID in the request's `traceparent`, or else its `X-Request-Id` */
                id: string;
            };
            observer?: {
                name: string;
            };
            organization?: {
                id: string;
            };
            user?: {
                id?: string;
                name?: string;
            };
            mir?: {
                issuer?: string;
                name?: string;
                domain?: string;
                key?: string;
                peer?: string;
                client?: string;
                target?: string;
                subject?: components["schemas"]["Hash"];
                /**
                 * @description What the sender learned about `subject`. Without a subject, `confirm` means that the person was asked for a confirmation, `no-effect` that a revocation was logged but does not count, and `ended-key` that a revoked, replaced or expired API key was refused.
                 * @enum {string}
                 */
                answer?: "claims" | "history" | "linked-history" | "nothing" | "refused" | "confirm" | "no-effect" | "ended-key";
                omitted?: number;
            };
            batch?: {
                run?: components["schemas"]["RunId"];
                /** @description The number of writes or events that a batch or a list has stored, or that an undo has undone */
                count?: number;
            };
        };
        ProvenRow: {
            /** @description The JSON of an AuditRow, byte for byte. */
            row: string;
            proof: components["schemas"]["RowProof"];
        };
        RowProof: {
            /** @description The salt in base64. The leaf is the SHA-256 of a zero byte, the salt and the row. */
            salt: string;
            size: number;
            /** @description The inclusion proof (RFC 6962), in base64. */
            hashes: string[];
            /** @description The origin of the public log. */
            origin: string;
            /** @description The index of the entry that holds the root in the public log. */
            entry: number;
        } | null;
        Page: {
            coverage?: components["schemas"]["Coverage"];
            claims: components["schemas"]["StoredClaim"][];
            blocked?: components["schemas"]["Blocks"];
            nextCursor: string | null;
            fresh?: components["schemas"]["Fresh"];
            fetched?: components["schemas"]["Fetched"];
        };
        StoredClaim: {
            coverage?: components["schemas"]["Coverage"];
            /** @description A private event, which only `GET /events` lists */
            private?: boolean;
            claimId: components["schemas"]["ClaimId"];
            sigHash: components["schemas"]["Hash"];
            /**
             * Format: date-time
             * @description When this node first stored the claim
             */
            ingestedAt: string;
            /** @description ingestedAt minus the claim's own timestamp. It is negative if the issuer's clock runs ahead */
            ageAtIngestSeconds: number;
            verified: components["schemas"]["Verified"];
            /**
             * Format: date-time
             * @description When the claim was first logged anywhere. This is the earliest time in `places`, unless a log is known to have backdated its entry
             */
            loggedAt?: string;
            key?: components["schemas"]["ClaimKey"];
            /** @description The logs that contain the claim, one for each node to which a client submitted it */
            places: components["schemas"]["Place"][];
            fresh?: components["schemas"]["Fresh"];
            fetched?: components["schemas"]["Fetched"];
            claim: components["schemas"]["Claim"];
        };
        /** @description `claim_` followed by the sigHash. */
        ClaimId: string;
        /** @description How this node verified the claim when it accepted it. */
        Verified: {
            /**
             * @description `discovery`: the node found the key at the claim's domain. `quorum`: the domain no
             *     longer publishes the key, and several nodes (`observers`) had logged that it still did
             *     when the claim was logged.
             * @enum {string}
             */
            by: "discovery" | "quorum";
            /** @description With `quorum`, the nodes that had logged the key */
            observers?: components["schemas"]["Domain"][];
            channels: components["schemas"]["Channels"];
            /** @description The node's resolver said that it had validated the DNS answer */
            dnssec: boolean;
            form: components["schemas"]["Form"];
            flags: components["schemas"]["Flags"];
        };
        /** @description Where the key was found. */
        Channels: ("well-known" | "dns" | "file")[];
        /**
         * @description Which canonical form was signed: the form in the protocol's text, or the form that its reference SDK produces.
         * @enum {string}
         */
        Form: "text" | "sdk";
        /** @description Remarks about how the claim was verified. They are not errors. A stored claim has `logged-after-key-ended` while its `key.loggedAfterEnd` is true. */
        Flags: string[];
        /** @description What the node knows now about the key that signed a claim. The answer to a submission includes this only for a duplicate. */
        ClaimKey: {
            /** @enum {string} */
            status: "published" | "withdrawn" | "revoked";
            /**
             * Format: date-time
             * @description When the key was first found to be gone, or when its revocation was first logged
             */
            since?: string;
            /**
             * Format: date-time
             * @description The domain has declared that somebody else has had the key since this time
             */
            compromisedSince?: string;
            /**
             * Format: date-time
             * @description When the key's expiry took effect, which is no earlier than nodes first saw it published. It is missing until then
             */
            expiredAt?: string;
            /**
             * Format: date-time
             * @description When an observer first saw the domain publish the key
             */
            firstSeenAt?: string;
            /**
             * Format: date-time
             * @description When this node or a quorum last saw the key, if that was at least seven days ago and the key is not known to have ended
             */
            lastSeenAt?: string;
            /**
             * Format: date-time
             * @description Earlier keys of the domain have signed this key, and this is when the first of them was first seen
             */
            continuesSince?: string;
            /** @description The claim was first logged after the key had expired, or had been withdrawn, revoked or compromised. It does not count in any history */
            loggedAfterEnd?: boolean;
            /** @description The claim's timestamp is earlier than the first sighting of the key, and of any key that it continues */
            predatesKey?: boolean;
        };
        Place: {
            log: components["schemas"]["Origin"];
            index: number;
            /**
             * Format: date-time
             * @description When that log's node accepted the record
             */
            ingestedAt: string;
        };
        /** @description The outcome of asking the domain's home node. */
        Fresh: {
            /** @description The node that was asked, or "" if no home node is known */
            node: string;
            /** @description The home node answered, and this answer includes what it had */
            reached: boolean;
            detail: string;
        };
        /** @description A partial node got this answer from a peer. It has verified every claim itself, but relies on the peer for the completeness of a list. */
        Fetched: {
            from: components["schemas"]["Domain"];
            /** @description The number of claims that the peer returned but this node could not accept */
            omitted: number;
        };
        /** @description A signed claim. Its Ed25519 signature covers the claim's canonical form without `sig`. */
        Claim: {
            /**
             * @description Protocol version
             * @constant
             */
            mir: 1;
            /** @description A core type (mir.category.action) or an extension (host:category.action) */
            type: string;
            domain: components["schemas"]["Domain"];
            subject: components["schemas"]["Hash"];
            timestamp: components["schemas"]["SignedTime"];
            /** @description At most 4096 bytes in canonical form */
            metadata?: Record<string, unknown>;
            keyFingerprint: components["schemas"]["Hash"];
            /** @description The 64-byte signature in base64url */
            sig: string;
        };
        /** @description An RFC 3339 time whose exact text a signature covers. Pass it on unchanged. */
        SignedTime: string;
        Event: {
            /** @description Your own ID for the user, always written the same way */
            userExternalId: string;
            /** @description A core type such as `transaction.completed`, or one of your own, such as `shop.example:review.submitted` */
            eventType: string;
            /**
             * Format: date-time
             * @description When the event happened (RFC 3339, with a time zone). This time is signed
             */
            occurredAt: string;
            /** @description Your own ID for the event, such as its order number, of at most 256 bytes. The node keeps only a keyed digest */
            eventExternalId?: string | null;
        };
        Submitted: {
            claimId: components["schemas"]["ClaimId"];
            sigHash: components["schemas"]["Hash"];
            /**
             * Format: date-time
             * @description When this node first stored the claim
             */
            ingestedAt: string;
            /** @description The node already had the claim */
            duplicate: boolean;
            /** @description The members of the event that had no effect (`POST /v1/events` only) */
            ignored?: string[];
            /** @description The event is private, so the log holds only a commitment to it */
            private?: boolean;
            salt?: components["schemas"]["Salt"];
            list?: components["schemas"]["ListProof"];
            claim?: components["schemas"]["Claim"];
            verified: components["schemas"]["Verified"];
            key?: components["schemas"]["ClaimKey"];
            origin?: components["schemas"]["Origin"];
            /** @description The claim's index in the log */
            index?: number;
            receipt?: components["schemas"]["Receipt"];
        };
        /**
         * @description 32 random bytes in hex. A private event's commitment is the SHA-256 of `mir private claim`, a line
         *     feed, these bytes and the claim's record hash. Without `list`, it is the `record` of the receipt's entry.
         */
        Salt: string;
        /**
         * @description The new private events of one request share an entry, whose `record` is the root of an RFC 6962 tree of
         *     their commitments. This is the path from one event to that root. Keep it with the salt and the receipt.
         */
        ListProof: {
            /** @description The position of the event among the new ones of its request, counting from 0 */
            index: number;
            /** @description The number of those events */
            size: number;
            /** @description The inclusion proof, with each hash in base64 */
            hashes: string[];
        };
        BatchAnswer: {
            results: components["schemas"]["BatchItem"][];
        };
        BatchItem: {
            /** @description The index of the claim in the request, counting from 0 */
            index: number;
            origin?: components["schemas"]["Origin"];
            /** @description The claim's index in the log */
            logIndex?: number;
            /** @description The event is private, so the log holds only a commitment to it */
            private?: boolean;
            salt?: components["schemas"]["Salt"];
            list?: components["schemas"]["ListProof"];
            claim?: components["schemas"]["Claim"];
            key?: components["schemas"]["ClaimKey"];
            receipt?: components["schemas"]["Receipt"];
            /**
             * @description The status that the claim would have received if submitted alone
             * @enum {integer}
             */
            status: 200 | 201 | 400 | 403 | 409 | 410 | 429 | 500 | 503;
            claimId?: components["schemas"]["ClaimId"];
            sigHash?: components["schemas"]["Hash"];
            /** Format: date-time */
            ingestedAt?: string;
            duplicate?: boolean;
            verified?: components["schemas"]["Verified"];
            error?: string;
            hint?: string;
            code?: components["schemas"]["Code"];
            reason?: string;
            /** Format: date-time */
            erasedAt?: string;
        };
        ErasureStatus: {
            erasureId: string;
            /** @description The domain that signed the request */
            domain?: string;
            /** @description The node's domain */
            node?: string;
            /** @description `unknown`, `waiting`, `applied` or `cancelled`. A peer can also be `unreachable`, `unsupported` (its version cannot apply requests) or `notice` (its version cannot apply requests, but it has erased the first listed claim). */
            state: string;
            /**
             * Format: date-time
             * @description When the node's delay ends
             */
            dueAt?: string;
            /** Format: date-time */
            appliedAt?: string;
            /** @description The number of claims that the node held and erased */
            erased: number;
            /** @description The number of claims that the request names but that its key may not erase */
            kept: number;
            peers?: components["schemas"]["ErasureProgress"][];
            /** @description The number of peers that were not asked */
            morePeers?: number;
            /** @description The number of private events that the order erased. Only the answer to the order includes this */
            erasedPrivate?: number;
            /** @description The order named no public claims, so no request was logged and no node knows the ID */
            unlogged?: boolean;
            /** @description A status for each earlier domain that had public claims about the user. The numbers above include theirs. If one is `unlogged`, the node could not sign for that domain, and has kept its claims */
            earlierDomains?: components["schemas"]["ErasureStatus"][];
            /** @description The subject whose claims were kept, so that you can sign a request yourself */
            subject?: string;
            /** @description Set if the domain had public claims before it chose a new subject secret, because a `userExternalId` cannot find those */
            warning?: string;
        };
        ErasureProgress: {
            /** @description The node's domain */
            node?: string;
            /** @description `unknown`, `waiting`, `applied` or `cancelled`. A peer can also be `unreachable`, `unsupported` (its version cannot apply requests) or `notice` (its version cannot apply requests, but it has erased the first listed claim). */
            state: string;
            /**
             * Format: date-time
             * @description When the node's delay ends
             */
            dueAt?: string;
            /** Format: date-time */
            appliedAt?: string;
            /** @description The number of claims that the node held and erased */
            erased: number;
            /** @description The number of claims that the request names but that its key may not erase */
            kept: number;
        };
        RunPage: {
            issuerId: string;
            runs: components["schemas"]["Run"][];
            /** @description The cursor of the next page, if there is one */
            nextCursor?: string;
        };
        /** @description What one command, one press of a button or one job of a program has stored. */
        Run: {
            runId: components["schemas"]["RunId"];
            /** @enum {string} */
            kind: "assertions" | "events";
            /** @description The sender's name for the folder, website or list */
            source?: string;
            /** @description Who began the run. A run of events that a release before 1.0 has stored has no maker. */
            maker?: {
                accountId?: string;
                /** @description The key that began the run. Its successors after a rotation are the same maker */
                apiKeyId?: string;
                /** @description The key's label or the person's email address. Only the maker and callers with the scope `manage` get it. An API key never gets an address, and nobody gets that of a former member */
                name?: string;
                /** @description True if you are this maker */
                own: boolean;
            };
            /**
             * Format: date-time
             * @description When the run stored its first assertion or event
             */
            startedAt: string;
            /** @description The number of assertions or events that it has stored, including any that are revoked or erased by now */
            count: number;
            /**
             * Format: date-time
             * @description Present if the run has been undone, and has stored nothing since
             */
            undoneAt?: string;
            /** @description The number of events that the request removed. Only the answer to an undo includes this */
            removed?: number;
            /** @description Only the answer about one run includes this */
            assertions?: components["schemas"]["RunAssertion"][];
            /** @description The cursor of the next page of `assertions`, if there is one */
            nextCursor?: string;
        };
        RunAssertion: {
            id: components["schemas"]["AssertionId"];
            artifactHash: components["schemas"]["Hash"];
            type?: components["schemas"]["AssertionType"];
            /** @description The team's name for the file */
            originalFilename?: string;
            /** @description The ID that undoing the run has to revoke. It is `id`, or that of a successor which has only added the date of publication. It is missing if nothing is left to revoke */
            active?: string;
            /** @description The ID of a successor that says something else, and that undoing this run leaves alone */
            supersededBy?: string;
        };
        Person: {
            subject?: components["schemas"]["AnyCaseHash"];
            /** @description Your own ID for the user, which you can send instead of `subject` if the node signs your events. */
            userExternalId?: string | number;
            /** @description For an invitation, where the person goes after accepting or declining. It must be an HTTPS address of at most 2,000 bytes, at your verified domain or a subdomain. A development node also accepts localhost. */
            returnUrl?: string;
            /** @description A link that your domain signed. For an invitation, you can send it instead of `subject` or `userExternalId`. */
            link?: string;
        };
        LinkStatus: {
            subject: components["schemas"]["Hash"];
            linked: boolean;
            id?: string;
            /**
             * Format: date-time
             * @description When your signature expires. Send a new invitation before then, unless `renewedByHome` is true.
             */
            renewBy?: string;
            /** @description Whether the node holds a key of your domain, and renews the link by itself. */
            renewedByHome?: boolean;
            /** @description The reference of the link that replaces this one if the new code is accepted. */
            nextReference?: string;
            code?: string;
            /** @description The name of the invitation and its link in the events `link.accepted` and `link.ended`. */
            reference?: string;
            /** @description For an invitation, why some people will not be able to use the code. For a link, it means that nothing is shared until you renew your signature. */
            warning?: string;
            /** @description The URL at which the person enters the code. */
            url?: string;
            /**
             * Format: date-time
             * @description When the code expires.
             */
            expiresAt?: string;
        };
        History: {
            coverage?: components["schemas"]["Coverage"];
            subject: components["schemas"]["Hash"];
            /** @description Tier 1 needs 10 events over 14 days. Tier 2 needs 50 events over 30 days. Tier 3 needs 200 events over 90 days, from 3 registrable domains. A tier is not a score. */
            tier: number;
            events: number;
            /** @description The parameters that had no effect (`GET /v1/resolve` only). */
            ignored?: string[];
            /** @description The number of whole days from the first event to the last. With `summary`, the true span is at least this long. */
            days: number;
            /** @description Whether the history includes other subjects that the person shares. If it does, times are given in whole days. */
            linked: boolean;
            /**
             * Format: date-time
             * @description When the first event happened. With `summary`, it is only a bound: the latest day on which that can have been.
             */
            firstSeen?: string;
            /**
             * Format: date-time
             * @description When the last event happened. With `summary`, it is only a bound: the earliest day on which that can have been, or `firstSeen` if that is later. Take the span from `days`.
             */
            lastSeen?: string;
            /**
             * Format: date-time
             * @description When the first of the events was logged. Unlike `firstSeen`, this time is not chosen by the signer.
             */
            firstLogged?: string;
            /**
             * Format: date-time
             * @description When the last of the events was logged.
             */
            lastLogged?: string;
            /** @description The number of claims that do not count, because they were logged after their key had ended. */
            excluded?: number;
            blocked?: components["schemas"]["Blocks"];
            /** @description The domains whose counts another node has signed. */
            sources?: {
                domain: string;
                home: string;
                /** @description Whether `home` is also `vouchedBy`, so that no second node backs the counts. */
                vouchedOnly?: boolean;
            }[];
            /** @description The node which says that the subjects of a linked history are one person. */
            vouchedBy?: string;
            /** @description The nodes whose part is missing. The counts and the tier may then be too low. */
            unanswered?: {
                node: string;
                why: string;
                /** @description The domain whose part is missing, if that is known. */
                about?: string;
                /** @description The reason as a word for programs, such as `silent` or `moved`. */
                cause?: string;
            }[];
            /** @description Whether some counts are rounded down to 1, 10, 50 or 200, and their times to years. `events`, `days` and `tier` are then lower bounds, and the times are only bounds. */
            summary?: boolean;
            /** @description How many of your customers share this account's history, if there are several. */
            sameAccount?: number;
            /** @description Every domain of a linked history, including yours. */
            platforms?: {
                domain: string;
                /** @description The present status of the domain's issuer, such as `VERIFIED` or `SUSPENDED`. */
                status: string;
                /** @description The year of the person's first event there. */
                firstYear?: number;
                /** @description The year of the person's last event there. */
                lastYear?: number;
                /** @description The year in which the first event was logged, which the domain cannot choose. */
                firstLoggedYear?: number;
                /** @description Whether the domain's counts are rounded down. */
                summary?: boolean;
            }[];
            counts: {
                domain: string;
                type: string;
                events: number;
            }[];
        };
    };
    responses: {
        /** @description What is asserted about the file. */
        LookupResponse: {
            headers: {
                RateLimit: components["headers"]["RateLimit"];
                "RateLimit-Policy": components["headers"]["RateLimit-Policy"];
                [name: string]: unknown;
            };
            content: {
                "application/json": components["schemas"]["Lookup"] | components["schemas"]["Similar"];
            };
        };
    };
    parameters: {
        /** @description The SHA-256 of the file's bytes, as 64 hex digits in upper or lower case. */
        ArtifactHash: components["schemas"]["AnyCaseHash"];
        /** @description The `cursor` of the previous answer, for the same hash or content code and the same filters. */
        LookupCursor: string;
        /** @description An Image-Code or Video-Code (ISO 24138) with 64, 128, 192 or 256 bits, which you can send instead of `hash`. The ID of an assertion stands for its issuer's code, and finds only nearly equal codes for the same file. The request counts as ten reads. */
        SimilarParameter: string;
        /** @description Selects issuers that held exactly this domain when the assertion was logged, and issuers that had no domain then but hold this domain now. */
        LookupDomain: string;
        /** @description Selects the issuer with this ID, including under its IDs at other home nodes. */
        LookupIssuer: string;
        /** @description Adds `index`, which proves for each log that the answer leaves nothing out. A search by content code cannot be proved. */
        Prove: boolean;
        /** @description The origins of up to 32 logs, separated by commas. By default, all logs that the node holds are included. */
        ProvedLogs: string;
        /** @description Adds `records`, so that a reader can verify the assertions without a request for each. */
        WithRecords: boolean;
        /** @description The run that new assertions or private events belong to, so that they can be undone together. Choose `run_` and 32 random lower-case hex digits, which is then the run's ID. The node hashes any other text to get an ID. A run accepts requests only from the person or the API key that began it. */
        RunName: string;
        /** @description Your name for the run's folder, website or list, as percent-encoded UTF-8. Only the issuer's team sees it. The first request that stores something sets it, and the node shortens it to 255 characters. */
        RunSource: string;
        /** @description `assertion_` followed by 64 hex digits in upper or lower case. */
        AssertionIdParameter: string;
        /** @description `issuer_` followed by 32 hex digits. */
        IssuerIdParameter: components["schemas"]["IssuerId"];
        /** @description How many milliseconds you will wait for the history. The node stops waiting for other nodes in time, and lists the parts that it lacks in `unanswered`. Leave a margin for the answer's way back. The node never waits for more than four seconds. Older nodes ignore this header. */
        Wait: number;
    };
    requestBodies: never;
    headers: {
        /** @description The remaining budget (`r`, in the policy's unit) and the number of seconds until more is available (`t`, absent while the budget is full). The header follows draft-ietf-httpapi-ratelimit-headers, and is absent if the operator has set no limit. */
        RateLimit: string;
        /** @description The budget that the request was counted against, as a quota `q` in a window of `w` seconds. The header follows draft-ietf-httpapi-ratelimit-headers, and is absent if the operator has set no limit. */
        "RateLimit-Policy": string;
        /** @description The ID of the run, if the request belongs to one. */
        "Mir-Run": components["schemas"]["RunId"];
        /** @description The path of the assertion. */
        AssertionLocation: string;
        /** @description The number of seconds to wait before you send the request again. With status 200, it applies to the items in the list that have status 429 or 503. */
        "Retry-After": number;
        /** @description The path of the claim. */
        Location: string;
    };
    pathItems: never;
}
export type $defs = Record<string, never>;
export interface operations {
    lookUpAssertions: {
        parameters: {
            query?: {
                /** @description The SHA-256 of the file's bytes, as 64 hex digits in upper or lower case. */
                hash?: components["parameters"]["ArtifactHash"];
                /** @description The `cursor` of the previous answer, for the same hash or content code and the same filters. */
                cursor?: components["parameters"]["LookupCursor"];
                /** @description An Image-Code or Video-Code (ISO 24138) with 64, 128, 192 or 256 bits, which you can send instead of `hash`. The ID of an assertion stands for its issuer's code, and finds only nearly equal codes for the same file. The request counts as ten reads. */
                similar?: components["parameters"]["SimilarParameter"];
                /** @description Selects issuers that held exactly this domain when the assertion was logged, and issuers that had no domain then but hold this domain now. */
                domain?: components["parameters"]["LookupDomain"];
                /** @description Selects the issuer with this ID, including under its IDs at other home nodes. */
                issuer?: components["parameters"]["LookupIssuer"];
                /** @description Adds `index`, which proves for each log that the answer leaves nothing out. A search by content code cannot be proved. */
                prove?: components["parameters"]["Prove"];
                /** @description The origins of up to 32 logs, separated by commas. By default, all logs that the node holds are included. */
                logs?: components["parameters"]["ProvedLogs"];
                /** @description Adds `records`, so that a reader can verify the assertions without a request for each. */
                records?: components["parameters"]["WithRecords"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: components["responses"]["LookupResponse"];
        };
    };
    createAssertion: {
        parameters: {
            query?: never;
            header?: {
                /** @description The run that new assertions or private events belong to, so that they can be undone together. Choose `run_` and 32 random lower-case hex digits, which is then the run's ID. The node hashes any other text to get an ID. A run accepts requests only from the person or the API key that began it. */
                "Mir-Run"?: components["parameters"]["RunName"];
                /** @description Your name for the run's folder, website or list, as percent-encoded UTF-8. Only the issuer's team sees it. The first request that stores something sets it, and the node shortens it to 255 characters. */
                "Mir-Run-Source"?: components["parameters"]["RunSource"];
            };
            path?: never;
            cookie?: never;
        };
        /** @description At most 64 KiB. */
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewAssertion"];
            };
        };
        responses: {
            /** @description The node already had this assertion. */
            200: {
                headers: {
                    "Mir-Run": components["headers"]["Mir-Run"];
                    Location: components["headers"]["AssertionLocation"];
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WrittenAssertion"];
                };
            };
            /** @description The assertion was verified and is on disk. */
            201: {
                headers: {
                    "Mir-Run": components["headers"]["Mir-Run"];
                    Location: components["headers"]["AssertionLocation"];
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WrittenAssertion"];
                };
            };
        };
    };
    writeAssertions: {
        parameters: {
            query?: never;
            header?: {
                /** @description The run that new assertions or private events belong to, so that they can be undone together. Choose `run_` and 32 random lower-case hex digits, which is then the run's ID. The node hashes any other text to get an ID. A run accepts requests only from the person or the API key that began it. */
                "Mir-Run"?: components["parameters"]["RunName"];
                /** @description Your name for the run's folder, website or list, as percent-encoded UTF-8. Only the issuer's team sees it. The first request that stores something sets it, and the node shortens it to 255 characters. */
                "Mir-Run-Source"?: components["parameters"]["RunSource"];
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": {
                    writes: ({
                        assertion?: components["schemas"]["NewAssertion"];
                        assertionId?: components["schemas"]["AssertionId"];
                        /** @description The body of `POST /assertions/{assertionId}/supersede` */
                        supersession?: Record<string, unknown>;
                        /** @description The body of `POST /assertions/{assertionId}/content-code` */
                        contentCode?: Record<string, unknown>;
                        edit?: components["schemas"]["Metadata"];
                        revocation?: components["schemas"]["SignedRevocation"];
                    } & (unknown | unknown | unknown | unknown | unknown))[];
                };
            };
        };
        responses: {
            /** @description The result of each write, in the order of the request. Those that succeeded are on disk. */
            200: {
                headers: {
                    "Mir-Run": components["headers"]["Mir-Run"];
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        results: components["schemas"]["WriteResult"][];
                    };
                };
            };
        };
    };
    listChanges: {
        parameters: {
            query?: {
                /** @description The `cursor` of the previous page, or `now` to skip the past. Without it, the list begins with the oldest change. */
                cursor?: string;
                /** @description The page ends with the file that brings it to this many statements or files. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of changes. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        changes: {
                            /** @description The verified domain for which the statement speaks */
                            domain: string;
                            assertion: components["schemas"]["Assertion"];
                            /** @description The content codes of the file, and of its crops or frames */
                            codes: string[];
                            /** @description Whether a look-up of the exact file gives the statement as its domain's own, present word */
                            inForce: boolean;
                        }[];
                        /** @description The hashes of the page's files, including those of which no statement is left to show */
                        files: string[];
                        cursor: string;
                        /** @description Whether the next page is ready now */
                        more: boolean;
                        blocked?: components["schemas"]["Blocks"];
                        coverage?: components["schemas"]["Coverage"];
                    };
                };
            };
        };
    };
    lookUpMany: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": {
                    /** @description The same as the parameter of `GET /assertions` */
                    records?: boolean;
                    /** @description The same filter as in `GET /assertions` */
                    domain?: string;
                    /** @description The same filter as in `GET /assertions` */
                    issuer?: string;
                    /** @description The SHA-256 hashes of the files */
                    hashes?: components["schemas"]["AnyCaseHash"][];
                    /** @description Content codes to look up instead of hashes. `results` is then keyed by code, in upper case */
                    similar?: string[];
                };
            };
        };
        responses: {
            /** @description An entry for each file. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ManyAssertions"] | {
                        results: {
                            [key: string]: components["schemas"]["Similar"];
                        };
                    };
                };
            };
        };
    };
    getAssertion: {
        parameters: {
            query?: {
                /** @description Adds `index`, which proves for each log that the answer leaves nothing out. A search by content code cannot be proved. */
                prove?: components["parameters"]["Prove"];
                /** @description The origins of up to 32 logs, separated by commas. By default, all logs that the node holds are included. */
                logs?: components["parameters"]["ProvedLogs"];
            };
            header?: never;
            path: {
                /** @description `assertion_` followed by 64 hex digits in upper or lower case. */
                assertionId: components["parameters"]["AssertionIdParameter"];
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The assertion. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ProvenAssertion"];
                };
            };
        };
    };
    auditEvents: {
        parameters: {
            query?: {
                /** @description The organisation's ID, if you use a session. */
                organisation?: string;
                /** @description The format of the answer. The default is `json`. */
                format?: "json" | "ndjson" | "csv";
                /** @description Includes a proof with each row. */
                proofs?: boolean;
                /** @description With `ndjson`, keeps the answer open for new rows. The node sends an empty line every 20 seconds. */
                follow?: boolean;
                /** @description The cursor of the previous page, or a row's sequence number plus one. */
                cursor?: string;
                /** @description The maximum number of results. The default is 50. */
                limit?: number;
                /** @description The sort order. The default is `oldest`, which lists the oldest rows first. */
                order?: "oldest" | "newest";
                /** @description Selects rows that are strictly later than this time. */
                after?: string;
                /** @description Selects rows that are strictly earlier than this time. */
                before?: string;
                /** @description Selects rows with this action, such as `GET /history`. */
                action?: string;
                /** @description Selects rows with this outcome. A failure has status 400 or above. */
                outcome?: "success" | "failure";
                /** @description Selects rows with this ECS `event.category`. */
                category?: "api" | "authentication" | "configuration";
                /** @description The ID of an issuer. */
                issuer?: string;
                /** @description The ID of an API key. */
                key?: string;
                /** @description The ID of a member. */
                account?: string;
                /** @description The subject that was asked about. */
                subject?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The rows. Except in CSV, they are returned byte for byte. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        rows: (components["schemas"]["AuditRow"] | components["schemas"]["ProvenRow"])[];
                        /** @description The cursor for the next page, or for future rows. */
                        cursor: string;
                        /** @description Whether there are more rows. A page may be short even when there are more. */
                        more: boolean;
                    };
                    "application/x-ndjson": string;
                    "text/csv": string;
                };
            };
        };
    };
    findClaims: {
        parameters: {
            query?: {
                /** @description The subject, as 64 hex digits in upper or lower case. */
                subject?: string;
                /** @description The issuing domain, in upper or lower case. */
                domain?: string;
                /** @description The claim type, which must match exactly. */
                type?: string;
                /** @description Selects claims whose timestamp is strictly later than this time (RFC 3339, with a time zone). */
                after?: string;
                /** @description Selects claims whose timestamp is strictly earlier than this time (RFC 3339, with a time zone). */
                before?: string;
                /** @description The number of claims per page. */
                limit?: number;
                /** @description The `nextCursor` of the previous page. Keep the filters the same. */
                cursor?: string;
                /** @description Use this with `domain`. The node first asks the domain's home node whether it has anything newer, and waits a few seconds for the reply. The member `fresh` reports the outcome. */
                fresh?: boolean;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of results. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page"];
                    "text/html": string;
                };
            };
        };
    };
    sendEvents: {
        parameters: {
            query?: {
                /** @description For CSV only. The event type for rows that do not have one. */
                type?: string;
                /** @description For CSV only. Maps fields to columns, as in `user=Customer,timestamp=Date,id=Order`. Other columns are then ignored. */
                columns?: string;
                /** @description For CSV only. The time zone for times that do not specify one, such as `Europe/Berlin`. */
                timeZone?: string;
                /** @description For CSV only. `day-first` or `month-first`, for dates such as 03/04/2026. */
                dateOrder?: string;
                /** @description For CSV only. The statuses to include and the event type for each, as in `paid=transaction.completed`. */
                status?: string;
                /** @description For CSV only. Includes only rows with these values, as in `Type=Payment`. The value `*` accepts any. */
                where?: string;
                /** @description For CSV only. Confirms that every row is an event, whatever its status. */
                anyStatus?: boolean;
                /** @description For CSV only. Confirms that IDs that look like placeholders, such as `NA`, or addresses that occur with different capitals, are real. */
                realIds?: string;
                /** @description For CSV only. Confirms that IDs such as `4,711` really contain their separators. */
                formattedIds?: boolean;
                /** @description For CSV only. Confirms that times from 1901 to February 1970 are intended. */
                earlyDates?: boolean;
                /** @description Set this to false to leave the receipts out, which makes the answer much smaller. You can get them later from `GET /log/proof`. */
                receipts?: boolean;
            };
            header?: {
                /** @description The run that new assertions or private events belong to, so that they can be undone together. Choose `run_` and 32 random lower-case hex digits, which is then the run's ID. The node hashes any other text to get an ID. A run accepts requests only from the person or the API key that began it. */
                "Mir-Run"?: components["parameters"]["RunName"];
                /** @description Your name for the run's folder, website or list, as percent-encoded UTF-8. Only the issuer's team sees it. The first request that stores something sets it, and the node shortens it to 255 characters. */
                "Mir-Run-Source"?: components["parameters"]["RunSource"];
                /** @description Send this if your times lack seconds, so that each whole minute matches any time in that minute. The node also notices that by itself, if a request has at least three different whole minutes, and they are at least a quarter of its different times. */
                "Mir-Precision"?: "minute";
                /**
                 * @description Optional. If you send the same key with a different body within 24 hours, the request is
                 *     refused with 422. Keys survive a restart. The node keeps 65,536 keys, and then forgets
                 *     the oldest key of the issuer that has the most. A repeated event with `occurredAt` is
                 *     recognised even without a key.
                 */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["Event"] | unknown[];
                "application/x-ndjson": string;
                "text/csv": string;
            };
        };
        responses: {
            /** @description For a single event, this status means that it was sent before. For a list, the answer has a result for each event. */
            200: {
                headers: {
                    "Mir-Run": components["headers"]["Mir-Run"];
                    "Retry-After": components["headers"]["Retry-After"];
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Submitted"] | components["schemas"]["BatchAnswer"];
                    "application/x-ndjson": string;
                };
            };
            /** @description The event is now stored as a claim. */
            201: {
                headers: {
                    "Mir-Run": components["headers"]["Mir-Run"];
                    Location: components["headers"]["Location"];
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Submitted"];
                };
            };
        };
    };
    eraseEvents: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description `issuer_` followed by 32 hex digits. */
                issuerId: components["parameters"]["IssuerIdParameter"];
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": {
                    /** @description Your own ID for the user. It is neither stored nor logged. */
                    userExternalId?: string | null;
                    /** @description The subject, as 64 hex digits */
                    subject?: string | null;
                    claimIds?: string[] | null;
                };
            };
        };
        responses: {
            /** @description The request is logged. The answer shows its state at this node. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ErasureStatus"];
                };
            };
        };
    };
    runs: {
        parameters: {
            query?: {
                /** @description By default, the answer has all kinds that you may see. */
                kind?: "assertions" | "events";
                /** @description The largest number of runs on the page. */
                limit?: number;
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path: {
                /** @description `issuer_` followed by 32 hex digits. */
                issuerId: components["parameters"]["IssuerIdParameter"];
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of runs, beginning with the one that started last. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RunPage"];
                };
            };
        };
    };
    invite: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["Person"];
            };
        };
        responses: {
            /** @description The subject is already linked. Your signature was renewed, and accepting the new code replaces the link. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LinkStatus"];
                };
            };
            /** @description The invitation. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LinkStatus"];
                };
            };
        };
    };
    resolve: {
        parameters: {
            query?: never;
            header?: {
                /** @description How many milliseconds you will wait for the history. The node stops waiting for other nodes in time, and lists the parts that it lacks in `unanswered`. Leave a margin for the answer's way back. The node never waits for more than four seconds. Older nodes ignore this header. */
                "Mir-Wait"?: components["parameters"]["Wait"];
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["Person"];
            };
        };
        responses: {
            /** @description The history. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["History"];
                };
            };
        };
    };
}
