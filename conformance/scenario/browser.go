package scenario

import (
	"maps"
	"net/http"
	"slices"
	"strings"
)

// browserAgent is the User-Agent header of a case's browsers, unless a step has another one.
const browserAgent = "Mozilla/5.0 (X11; Linux x86_64; rv:150.0) Gecko/20100101 Firefox/150.0"

// browserHeader returns what a browser sends from a page of the same site, with its cookies.
func (p *play) browserHeader(name string) http.Header {
	header := http.Header{"User-Agent": {browserAgent}, "Sec-Fetch-Site": {"same-origin"}}
	if cookies := p.browsers[name]; len(cookies) > 0 {
		header.Set("Cookie", cookieHeader(cookies))
	}
	return header
}

// cookieHeader writes cookies as the header Cookie has them.
func cookieHeader(cookies map[string]string) string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(cookies)) {
		pairs = append(pairs, name+"="+cookies[name])
	}
	return strings.Join(pairs, "; ")
}

// cookies returns the values of the cookies that an answer sets. Those that it removes are "".
func (a *answer) cookies() map[string]string {
	set := map[string]string{}
	for _, cookie := range (&http.Response{Header: a.header}).Cookies() {
		if set[cookie.Name] = cookie.Value; cookie.MaxAge < 0 {
			set[cookie.Name] = ""
		}
	}
	return set
}

// keepCookies gives a browser the cookies of an answer. They let people in, so reports lack them.
func (p *play) keepCookies(name string, a *answer) {
	if p.browsers[name] == nil {
		p.browsers[name] = map[string]string{}
	}
	for cookie, value := range a.cookies() {
		p.world.secrets.add(value)
		if p.browsers[name][cookie] = value; value == "" {
			delete(p.browsers[name], cookie)
		}
	}
}
