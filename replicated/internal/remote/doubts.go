package remote

import "github.com/tenet-go/tenet/replicated/internal/session"

// Doubts returns the commands that a query waits for.
func (c *Client) Doubts() *session.Doubts { return c.doubts }
