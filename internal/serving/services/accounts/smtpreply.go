package accounts

import (
	"errors"
	"net/textproto"
	"strings"

	"github.com/wneessen/go-mail"

	"mirnode/internal/base/lazyregexp"
)

// classify marks what the server's reply says about an error. Only a 5xx reply is permanent (RFC 5321
// section 4.2.1): a connection that fails, breaks or times out is worth another attempt.
func classify(err error) error {
	if reply, ok := errors.AsType[*textproto.Error](err); ok {
		return &mailError{error: err, permanent: reply.Code >= 500}
	}
	if refused, ok := errors.AsType[*mail.SendError](err); ok {
		return &mailError{
			error: err, permanent: refused.ErrorCode() >= 500,
			recipient: refused.Reason == mail.ErrSMTPRcptTo && blamesRecipient(withoutAddresses(refused)),
		}
	}
	return err
}

var (
	// enhancedStatus finds a status code of RFC 3463, but no part of an IP address. The library reports
	// the code only if the server advertised ENHANCEDSTATUSCODES, and many send it without doing so.
	enhancedStatus = lazyregexp.New(`[\s"#][45]\.(?P<status>\d{1,3}\.\d{1,3})(?:[^.\d]|$)`)
	// aboutSender matches the wording of a refusal of the sender or of relaying. A "relay recipient
	// table" is where Postfix looks for the recipient, so "relay" alone is not enough.
	aboutSender = lazyregexp.New(`(?i)\b(?:sender|relaying|to relay|relay (?:access|denied|not))\b`)
	// aboutRecipient matches the usual wordings for a bad address or a mailbox that takes no mail.
	aboutRecipient = lazyregexp.New(`(?i)\b(?:no such|unknown|invalid|bad|unroute?able) ` + recipientWords +
		`|\b` + recipientWords + ` (?:is |was )?(?:unknown|unavailable|not found|does not exist|disabled|full)`)
)

const recipientWords = `(?:user|mailbox|recipient|address)`

// blamesRecipient reports whether a reply to RCPT is about the recipient's address or mailbox.
// Servers also answer RCPT with refusals of the sender or of relaying, which the operator can repair.
// An unclear reply counts as one of those, because blaming the recipient drops security alerts.
func blamesRecipient(reply string) bool {
	if aboutSender.MatchString(reply) {
		return false
	}
	found := enhancedStatus.FindStringSubmatch(reply)
	if found == nil {
		return aboutRecipient.MatchString(reply)
	}
	switch status := found[enhancedStatus.SubexpIndex("status")]; status {
	case "0.0": // undefined
		return aboutRecipient.MatchString(reply)
	case "1.7", "1.8": // the sender's address
		return false
	default:
		return strings.HasPrefix(status, "1.") || strings.HasPrefix(status, "2.")
	}
}
