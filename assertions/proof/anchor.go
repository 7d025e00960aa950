package proof

import "mirnode/protocol"

// Whether a key is anchored depends on what a domain published, which no record can prove. So this
// file checks that a reported revocation is genuine, and says what remains the node's finding.

// reported checks a revocation that the answer reports although the assertion is still active.
func (c *check) reported() (err error) {
	f, v := c.bundle.reported, &c.verified
	shown, isShown := c.bundle.shown.Lookup("reportedRevocation")
	switch {
	case f == nil && !isShown:
		return nil
	case f == nil || v.Revocation != nil:
		return fault(protocol.InvalidSchema, "the answer's reportedRevocation does not match its records")
	}
	if v.Reported, v.ReportedAt, err = c.loggedRevocation(f); err != nil {
		return err
	}
	for name, want := range map[string]string{
		"at": millis(v.ReportedAt.At), "revocation": ending(v.Reported), "reason": v.Reported.Reason,
		"keyFingerprint": v.Reported.KeyFingerprint,
	} {
		if !isShown || !hasMember(shown, name, want, false) {
			return fault(protocol.InvalidSchema, "the answer's reportedRevocation does not match its records")
		}
	}
	c.prove("Its home logged a revocation (%s) as entry %d, which is signed with the key %s.",
		v.Reported.Action, v.ReportedAt.Index, v.Reported.KeyFingerprint)
	return nil
}

// leaveAnchorsOpen says what the end of the assertion, or its survival, rests on.
func (c *check) leaveAnchorsOpen() {
	switch v := &c.verified; {
	case v.Reported != nil:
		c.open("that the revocation does not count: the node found that the issuer's domain vouches for the " +
			"assertion's key, and not for the revocation's")
	case v.Revocation != nil && v.Revocation.KeyFingerprint != v.Assertion.KeyFingerprint:
		c.open("that the issuer itself revoked it: a home can list any key, so ask a node other than %s whether "+
			"the issuer's domain vouches for the revocation's key", v.Issuer.Home)
	}
}
