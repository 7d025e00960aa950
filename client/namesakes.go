package client

// FeedNamesake is the type of the event that tells an issuer about a [Namesake] that came later.
// Its data has the namesake's issuer ID and domain.
const FeedNamesake = "issuer.namesake"
