package client

import "time"

// MailStatus describes how sending mail has gone since the node started.
type MailStatus struct {
	Sent    int64 `json:"sent"`    // mails that the mail server accepted
	Failed  int64 `json:"failed"`  // attempts that failed, including those that were retried
	Dropped int64 `json:"dropped"` // mails that were given up
	Waiting int   `json:"waiting"` // alerts in the outbox, and other mails that wait for a retry

	LastSent time.Time `json:"lastSent,omitzero"` // zero: nothing has been sent
	// FailingSince is when the current run of failures began, and Error is the latest of them, without
	// addresses. Both are zero while mail works.
	FailingSince time.Time `json:"failingSince,omitzero"`
	Error        string    `json:"error,omitzero"`
}

// TestMail is the answer to POST /admin/mail/test: the mail server has accepted a test mail.
type TestMail struct {
	SentTo string `json:"sentTo" answer:"required"`
}
