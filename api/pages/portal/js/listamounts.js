// Finds what a row of a list is worth. See table.js.
import { undone, words } from "./listcolumns.js";

// These patterns match the result of words. A lesser amount counts only if the row has no main one,
// and other numbers say nothing about a purchase by their sign.
const mainAmountName = new RegExp(
  String.raw`amount|gross|total|betrag|brutto|summe|umsatz|gesamt|montant|\bbrut|import[eo]\b|\bmonto|lordo|bedrag|` +
    String.raw`totaal|\bvalor|kwota|bel[oø][bp]|summa\b|tutar|сумма|金額|金额|合計|금액`,
);
const lesserAmountName =
  /\bnet(t?o)?\b|sub ?total|zwischensumme|price|sales|revenue|^(order )?value$|^paid$|preis|prix|precio|prezzo|prijs|preço/;
const otherNumberName = new RegExp(
  String.raw`\b(fees?|tax(es)?|vat|tva|iva|mwst|tips?|due|id|items|qty|count|lat|lng|lon)\b|` +
    "discount|coupon|voucher|gift|shipping|balance|commissi|adjust|rounding|profit|margin|cost|line ?item|" +
    "quantity|weight|points|latitude|longitude|offset|gebühr|rabatt|gutschein|steuer|versand|guthaben|saldo|" +
    "frais|remise|solde|comisi|tarifa|descuento|desconto|sconto|korting",
);
/** Matches the names of amounts that only mention a fee, such as "Avant commission". */
const besideFeeName =
  /^(avant|après|hors|vor|nach|antes de|después de|prima delle) (la |les )?(commissi|frais|gebühr|comisi)/;
/** Matches the names of how many items a row is about, unless otherCountName matches too. */
const quantityName = new RegExp(
  String.raw`quantit|\bqty\b|\bqté|^(units|items|pieces|pcs)( sold)?$|menge|anzahl|stück|cantidad|quantidade|aantal|` +
    String.raw`\bantal|ilość|количество|数量|수량`,
);
const otherCountName = /stock|inventory|available|on hand|remaining|bestand|lager|voorraad|discount|rabatt/;
const amountText =
  /^(?<before>\D{0,8})(?<digits>\d(?:[\d.,'’ \u00a0\u202f]*\d)?)(?:[Ee][+-]?\d{1,3})?(?<after>\D{0,8})$/;

/**
 * Reads a number such as -80.00, ($1,200.50) or 35,00- €, and returns nothing for another text.
 * `sign` is -1, 0 or 1, and `money` says whether it has two decimals or a currency symbol.
 * @param {string} cell
 */
export function readAmount(cell) {
  const parts = cell.match(amountText)?.groups;
  if (!parts || /\p{L}{4}/u.test(cell)) return undefined;
  const { before, digits, after } = parts;
  const bracketed = before.includes("(") && after.includes(")");
  // The dash in 35,- is no minus.
  const negative = bracketed || /[-−–－▲△]/.test(before) || /^[^.,]*[-−–]/.test(after);
  const sign = negative ? -1 : 1;
  return { sign: /[1-9]/.test(digits) ? sign : 0, money: /\p{Sc}|\d[.,]\d\d\D*$/u.test(cell) };
}

/**
 * Returns the questions about a row's amount. Each takes a function that returns the row's cells.
 * @param {string[]} names
 * @param {number[]} details the columns that say something other than who and when
 */
export function amountReader(names, details) {
  /** @type {Record<string, number[]>} */
  const { main, lesser, unnamed, quantities } = { main: [], lesser: [], unnamed: [], quantities: [] };
  for (const column of details) {
    const name = words(names[column]);
    if (undone.test(name)) continue;
    if (besideFeeName.test(name)) main.push(column);
    else if (quantityName.test(name) && !otherCountName.test(name)) quantities.push(column);
    else if (otherNumberName.test(name)) continue;
    else if (lesserAmountName.test(name)) lesser.push(column);
    else if (mainAmountName.test(name)) main.push(column);
    else unnamed.push(column);
  }
  /** @param {number[]} columns @param {(column: number) => string} at */
  const amountsIn = (columns, at) =>
    columns.flatMap((column) => {
      const amount = readAmount(at(column));
      return amount ? [{ ...amount, column }] : [];
    });
  const named = [...main, ...lesser];
  return {
    /**
     * Returns the column that shows that the amount is negative, or -1. The first amount that is not
     * zero decides. If no column with a known name has one, any that looks like money does.
     * A negative quantity is a return, whatever its price.
     * @param {(column: number) => string} at
     */
    negativeIn(at) {
      const returned = amountsIn(quantities, at).find(({ sign }) => sign < 0);
      if (returned) return returned.column;
      const known = amountsIn(named, at);
      const amounts = known.length > 0 ? known : amountsIn(unnamed, at).filter(({ money }) => money);
      const first = amounts.find(({ sign }) => sign !== 0);
      return first?.sign === -1 ? first.column : -1;
    },
    /** @param {(column: number) => string} at */
    isFree: (at) => amountsIn(named, at)[0]?.sign === 0,
  };
}
