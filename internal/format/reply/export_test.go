package reply

// Routes is the table of routes.
var Routes = routes
