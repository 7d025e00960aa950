package wire

import (
	"mime"
	"strconv"
	"strings"

	"github.com/gin-gonic/gin"
)

// WantsPage reports whether a browser asks for a page to show: the request names text/html, prefers no
// other type to it, and does not like JSON just as much. The order of the types means nothing. Java's
// HttpURLConnection names text/html together with image/gif, but its callers want JSON.
func WantsPage(c *gin.Context) bool {
	accept := strings.ToLower(strings.Join(c.Request.Header["Accept"], ","))
	if !strings.Contains(accept, "text/html") {
		return false
	}
	weights, highest := map[string]float64{}, 0.0
	for item := range strings.SplitSeq(accept, ",") {
		kind, parameters, err := mime.ParseMediaType(item)
		if err != nil {
			continue
		}
		weight, err := strconv.ParseFloat(parameters["q"], 64)
		if err != nil {
			weight = 1
		}
		weights[kind], highest = weight, max(highest, weight)
	}
	page := weights["text/html"]
	return page > 0 && page == highest && weights["application/json"] < page && weights["image/gif"] < page
}

// PageOr returns a handler that shows browsers a page, and gives programs their JSON.
func (srv *Server) PageOr(page, program Handler) Handler {
	page = srv.ForPeople(page)
	return func(c *gin.Context) error {
		if c.Writer.Header().Add("Vary", "Accept"); WantsPage(c) {
			return page(c)
		}
		return program(c)
	}
}
