// Package memory finds out how much memory this process may use.
package memory
