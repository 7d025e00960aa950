package accounts

// Recovery says where a session stands after the loss of a passkey.
type Recovery struct {
	// LinkAlone means that only an email has confirmed the session, although a passkey protects the account,
	// or did so before an unfinished reset.
	LinkAlone bool
	// Cancellable has the IDs of the passkeys for which the session may call [Accounts.CancelReport].
	Cancellable []string
	// ResetOpen means that the account has an unfinished reset, and FinishesReset that this session can
	// finish it, by adding a passkey or with [Accounts.DeclinePasskey].
	ResetOpen, FinishesReset bool
}

// RecoveryOf returns where a session stands. The error is a refusal if its account has been deleted.
func (a *Accounts) RecoveryOf(s *Session) (Recovery, error) {
	who, err := a.personOf(s)
	if err != nil {
		return Recovery{}, err
	}
	return Recovery{
		LinkAlone: s.byMail() && who.hasPasskey(a.o.Now()), Cancellable: who.reports.cancellableBy(s),
		ResetOpen: who.reports.Reset != nil, FinishesReset: who.awaitsChoiceOf(s),
	}, nil
}
