package auth

// openToCodes has the paths that accept a session which a mailed code has opened. Every other
// route refuses it, so a new route is closed to it by default. Package accounts also gives such a
// session no role in any organisation, because partners use some of these paths too.
var openToCodes = map[string]bool{
	// The session itself, and the ways to confirm it.
	"/auth/session": true,
	"/auth/logout":  true,
	"/auth/confirm": true,
	"/auth/passkey": true,

	// The person's history.
	"/account":                       true,
	"/account/queries":               true,
	"/audit/queries":                 true,
	"/link":                          true,
	"/links":                         true,
	"/links/show":                    true,
	"/links/accept":                  true,
	"/links/:linkId":                 true,
	"/links/:linkId/events":          true,
	"/links/:linkId/events/:claimId": true,
}
