package client

// LinkSent is the answer to a request for a link by mail. It is the same whether or not the address
// has an account.
type LinkSent struct {
	ExpiresInSeconds int `json:"expiresIn"`
}

// Ceremony begins the creation or the use of a passkey.
type Ceremony struct {
	ID      string `json:"ceremony"` // to send back with the credential
	Options any    `json:"options"`  // for navigator.credentials
}

// DeviceCodes is the answer of POST /auth/device to a program that wants to act for a person (RFC
// 8628 section 3.2).
type DeviceCodes struct {
	DeviceCode       string `json:"device_code"` // secret: the program asks for its token with it
	ExpiresInSeconds int    `json:"expires_in"`
	IntervalSeconds  int    `json:"interval"`  // the least time between two requests for the token
	UserCode         string `json:"user_code"` // for the person to type
	VerificationURI  string `json:"verification_uri"`
}

// AccessToken is the answer of POST /auth/token once the person has allowed the program.
type AccessToken struct {
	Token            string `json:"access_token"`
	ExpiresInSeconds int    `json:"expires_in"` // unless it is used
	Type             string `json:"token_type"` // "Bearer"
}

// OAuthError is the error of POST /auth/device and POST /auth/token (RFC 6749 section 5.2).
type OAuthError struct {
	Code string `json:"error"` // such as "authorization_pending"
	Hint string `json:"hint"`
}

// Program is the answer of POST /auth/device/show: the program that shows a code.
type Program struct {
	Name   string   `json:"name"` // as it calls itself
	Scopes []string `json:"scopes"`
}

// ProgramDecision is the answer of POST /auth/device/decide.
type ProgramDecision struct {
	Allowed bool `json:"allowed"`
}
