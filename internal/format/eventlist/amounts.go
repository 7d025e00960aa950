package eventlist

import (
	"slices"
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// These patterns match the result of words.
var (
	// mainAmountName matches the names of what a whole row is worth, and lesserAmountName those of
	// amounts that count only if the row has no such value.
	mainAmountName = lazyregexp.New(`amount|gross|total|betrag|brutto|summe|umsatz|gesamt|montant|\bbrut|` +
		`import[eo]\b|\bmonto|lordo|bedrag|totaal|\bvalor|kwota|bel[oø][bp]|summa\b|tutar|сумма|金額|金额|合計|금액`) //nolint:misspell // Portuguese
	lesserAmountName = lazyregexp.New(`\bnet(t?o)?\b|sub ?total|zwischensumme|price|sales|revenue|` +
		`^(order )?value$|^paid$|preis|prix|precio|prezzo|prijs|preço`)
	// otherNumberName matches the names of numbers that say nothing about a purchase by their sign.
	otherNumberName = lazyregexp.New(`\b(fees?|tax(es)?|vat|tva|iva|mwst|tips?|due|id|items|qty|count|lat|lng|lon)\b|` +
		`discount|coupon|voucher|gift|shipping|balance|commissi|adjust|rounding|profit|margin|cost|line ?item|` +
		`quantity|weight|points|latitude|longitude|offset|gebühr|rabatt|gutschein|steuer|versand|guthaben|saldo|` +
		`frais|remise|solde|comisi|tarifa|descuento|desconto|sconto|korting`)
	// besideFeeName matches the names of amounts that only mention a fee, such as "Avant
	// commission".
	besideFeeName = lazyregexp.New(
		`^(avant|après|hors|vor|nach|antes de|después de|prima delle) (la |les )?(commissi|frais|gebühr|comisi)`)
	// quantityName matches the names of how many items a row is about, unless otherCountName
	// matches too.
	quantityName = lazyregexp.New(
		`quantit|\bqty\b|\bqté|^(units|items|pieces|pcs)( sold)?$|menge|anzahl|stück|cantidad|quantidade|aantal|` +
			`\bantal|ilość|количество|数量|수량`)
	otherCountName = lazyregexp.New(
		`stock|inventory|available|on hand|remaining|bestand|lager|voorraad|discount|rabatt`)
)

var (
	camelCase = lazyregexp.New(`(\p{Ll})(\p{Lu})`)
	nonLetter = lazyregexp.New(`\PL+`)
	// qualifier matches the end of names such as "Total incl. tax" and "Order Total (- Refund)".
	qualifier = lazyregexp.New(
		`(\(-|[ _(](in[ck]l|ex[ck]l|including|excluding|with|without|after|before|less|minus)([ _.]|\b)).*`)
)

// words returns the words of a column's name in lower case, without those that only qualify it.
func words(name string) string {
	name = strings.ToLower(camelCase.ReplaceAllString(strings.TrimPrefix(name, MetadataPrefix), "$1 $2"))
	return strings.TrimSpace(nonLetter.ReplaceAllString(qualifier.ReplaceAllString(name, ""), " "))
}

// amount is a number as lists write it, such as -80.00, ($1,200.50) or 35,00- €.
type amount struct {
	sign  int  // -1, 0 or 1
	money bool // it has two decimals or a currency symbol
}

var (
	amountText = lazyregexp.New(
		`^(?P<before>\D{0,8})(?P<digits>\d(?:[\d.,'’ \x{a0}\x{202f}]*\d)?)(?:[Ee][+-]?\d{1,3})?(?P<after>\D{0,8})$`)
	longWord = lazyregexp.New(`\pL{4}`)
	// trailingMinus does not match the dash of a whole amount such as 35,-.
	trailingMinus = lazyregexp.New(`^[^.,]*[-−–]`)
	moneyText     = lazyregexp.New(`\p{Sc}|\d[.,]\d\d\D*$`)
)

// readAmount reads a cell as an amount.
func readAmount(cell string) (a amount, found bool) {
	parts := amountText.FindStringSubmatch(cell)
	if parts == nil || longWord.MatchString(cell) {
		return a, false
	}
	before, digits, after := parts[1], parts[2], parts[3]
	bracketed := strings.Contains(before, "(") && strings.Contains(after, ")")
	switch {
	case !strings.ContainsAny(digits, "123456789"):
	case bracketed, strings.ContainsAny(before, "-−–－▲△"), trailingMinus.MatchString(after):
		a.sign = -1
	default:
		a.sign = 1
	}
	a.money = moneyText.MatchString(cell)
	return a, true
}

// findAmounts finds the columns that may say what a row is worth.
func (c *Columns) findAmounts() {
	var lesser []int
	for i, name := range c.words {
		switch {
		case !c.describes(i), undone.MatchString(name):
		case besideFeeName.MatchString(name):
			c.amounts = append(c.amounts, i)
		case quantityName.MatchString(name) && !otherCountName.MatchString(name):
			c.quantities = append(c.quantities, i)
		case otherNumberName.MatchString(name):
		case lesserAmountName.MatchString(name):
			lesser = append(lesser, i)
		case mainAmountName.MatchString(name):
			c.amounts = append(c.amounts, i)
		default:
			c.unnamedAmounts = append(c.unnamedAmounts, i)
		}
	}
	c.amounts = slices.Concat(c.amounts, lesser)
}

// negativeIn returns the column that shows that a row's amount is negative, or -1. The first amount
// that is not zero decides. If no column with a known name has one, any that looks like money does,
// as do the columns in money, which a workbook shows as such. A negative quantity is a return,
// whatever its price.
func (c *Columns) negativeIn(cells []string, money []int) int {
	for _, i := range c.quantities {
		if a, _ := readAmount(cellAt(cells, i)); a.sign < 0 && !c.decided(i) {
			return i
		}
	}
	named := false
	for n, columns := range [][]int{c.amounts, c.unnamedAmounts} {
		for _, i := range columns {
			a, found := readAmount(cellAt(cells, i))
			switch {
			case !found, n == 1 && !a.money && !slices.Contains(money, i):
			case a.sign == 0:
				named = true
			case a.sign < 0 && !c.decided(i):
				return i
			default:
				return -1
			}
		}
		if named {
			break
		}
	}
	return -1
}

// isDebit reports whether a folded value only repeats that its row's amount is negative.
func (c *Columns) isDebit(value string, cells []string) bool {
	return slices.Contains([]string{"debit", "débit", "débito", "soll"}, value) && c.negativeIn(cells, nil) >= 0
}

// isFree reports whether a row's amount is zero.
func (c *Columns) isFree(cells []string) bool {
	for _, i := range c.amounts {
		if a, found := readAmount(cellAt(cells, i)); found {
			return a.sign == 0
		}
	}
	return false
}
