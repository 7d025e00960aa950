package wire

import "github.com/gin-gonic/gin"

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
