package replicated

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/replicated/internal/storedlog"
	"github.com/tenet-go/tenet/rsm"
)

// checkApplicationName rejects the data directory of another application. Without
// Config.Application, the application in group 1 names the directory, so that
// Start and Open agree on the name.
func (s *Server) checkApplicationName(n *Node) error {
	if n.number != 1 {
		return nil
	}
	if s.config.Application != "" && !s.derived {
		return nil // the host has compared the configured name
	}
	name := Config{}.of(n.app).Application
	// The host calls this only for a directory that had no name.
	check := func() error {
		why := s.whyForeign(n, name)
		if why == "" {
			return nil
		}
		return fmt.Errorf("replicated: %w: the data directory seems to belong to an application other than %s: "+
			"%s; correct the directory, or set Config.Application to adopt it", host.ErrSettings, name, why)
	}
	return s.host.Claim(name, func() error { return atStart(n.number, "Recognizes", check) })
}

// whyForeign returns a sign that the directory is not that of n's application, or "".
func (s *Server) whyForeign(n *Node, name string) string {
	// Only Start derives the name, and it runs the application as group 1.
	groups := s.host.Recorded()
	if s.derived && !slices.Contains(groups, 1) {
		return fmt.Sprintf("it has only the groups %v", groups)
	}
	app, ok := n.app.(rsm.Recognizer)
	if ok && storedlog.IsForeign(n.group.Storage(), app.Recognizes) {
		return name + " recognizes none of the commands in its log"
	}
	return ""
}
