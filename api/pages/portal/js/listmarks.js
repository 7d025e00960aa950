// Finds the rows that a column marks as cancelled, refunded, disputed or a test. See table.js.
import { readAmount } from "./listamounts.js";
import { plainName, proposeColumns, undone, words } from "./listcolumns.js";

/** Matches the names of columns that only say whether an order could be undone. */
const terms =
  /able\b|bar\b|policy|terms|deadline|until|period|window|eligib|allow|frist|\burl\b|net of|^(can|may|no|not|non|free)\b/;
/** Matches the values with which a column marks nothing, apart from zero. */
const unset = new RegExp(
  String.raw`^([-–—]*|n|f|false|falsch|faux|fals[oa]|none|na|nan|nat|nein|nee|não|nie|nej|нет|いいえ|なし|否|无|\\n|` +
    "[(<]?null[)>]?|nil|<na>|n/a|undefined|(000[01]-0[01]-0[01]|1970-01-01).*|" +
    "(not?|non|nicht|keine?|sin|sans|aucune?)([ _-].*|refund.*|cancel.*|disput.*)?)$",
);
/** Matches the statuses of orders that are certainly not completed purchases. */
const unfinished = new RegExp(
  "fail|void|pending|cancel|declin|denied|^(wc-)?refunded|revers|unpaid|expired|hold|draft|fraud|authori[sz]ed|" +
    "uncaptured|incomplete|storniert|fehlgeschlagen|ausstehend|^requires_|^blocked$|reject|awaiting.payment|" +
    "(^|payment )refund$|chargeback|withdrawal|^d[eé]bit$|^memo$|abgelehnt|^rückzahlung|^erstattet|autorisierung|" +
    "^soll$|refusé|^rembours|annul|en attente|échou|autorisation|rechazad|denegad|^reembols|pendiente|fallid|" +
    "autorización",
);
/** The values that mark a row in whatever column they are. */
const undoneWords = new Set(
  `refund, refunded, reversal, cancelled, canceled, cancellation, voided, dispute, disputed, chargeback, declined,
  storno, storniert, stornierung, rückzahlung, erstattung, rückerstattung, erstattet, rückbuchung, abgelehnt,
  remboursement, remboursé, remboursée, annulé, annulée, annulation, refusé, refusée, litige, reembolso, reembolsado,
  cancelado, anulado, rechazado, denegado, estorno, rimborso, rimborsato, annullato, rifiutato, terugbetaling,
  terugbetaald, geannuleerd, geweigerd, return, returned, retour, retoure, retourné, retournée,
  retourniert, rücksendung, rückgabe, devolución, devuelto, devolução, devolvido, reso, geretourneerd`.split(/,\s+/),
);

/** The words around one of undoneWords that do not change what it says, as in "Refund issued". */
const qualifiers =
  /^(partial(ly)?|full|fully|payment|order|sales?|customer|item)[ _-]|[ _-](issued|processed|completed|pending|requested)$/g;

/** @param {string} value a folded cell */
const isUndone = (value) => undoneWords.has(value.replace(qualifiers, ""));

/** @param {string} value */
const isSet = (value) => !unset.test(value) && readAmount(value)?.sign !== 0;

/**
 * Returns a function that reports whether a value in lower case marks its row.
 * @param {string} name
 * @param {boolean} isStatus
 * @param {string} product
 * @returns {(value: string) => boolean}
 */
function markerOf(name, isStatus, product) {
  const plain = plainName(name);
  if (undone.test(words(name)) && !terms.test(words(name))) return isSet;
  if (/^(is)?test(mode|order|payment)?\??$/.test(plain)) return isSet;
  if (plain === "livemode") return (value) => value === "false" || value === "0";
  if (/^((payment)?mode|modus|environment)$/.test(plain)) return (value) => value === "test" || value === "sandbox";
  if (!isStatus && !/^([ée]tat|estado|stato|zustand|state)$/.test(plain)) return isUndone;
  return (value) => unfinished.test(value) || isUndone(value) || (product === "Magento" && value === "closed");
}

/**
 * Returns a function that finds the column that marks a row, or returns -1.
 * @param {string[]} names
 * @param {number[]} details the columns that say something other than who and when
 * @param {number[]} decided the columns about which a person has made a choice
 */
export function markReader(names, details, decided) {
  const { product, choices } = proposeColumns(names);
  const markers = names.map((name, column) => markerOf(name, choices.includes(column), product));
  const undecided = details.filter((column) => !decided.includes(column));
  const nameStems = names.map((name) => words(name).match(undone)?.[0]);

  return (/** @type {(column: number) => string} */ at) => {
    const marks = (/** @type {number} */ column) => markers[column](at(column).toLowerCase());
    /** Returns the stem of the word, such as "refund", with which a column marks the row. @param {number} column */
    function stemOf(column) {
      if (markers[column] !== isSet) return at(column).toLowerCase().match(undone)?.[0];
      return marks(column) ? nameStems[column] : undefined;
    }
    // Whoever chooses a refund in one column need not do so in the others.
    const accepted = decided.map(stemOf).filter(Boolean);
    return undecided.find((column) => marks(column) && !accepted.includes(stemOf(column))) ?? -1;
  };
}
