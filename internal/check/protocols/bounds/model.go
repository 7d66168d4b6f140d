//go:build !core

package bounds

import (
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
)

// Model returns the model of configuration c.
func Model[C fmt.Stringer](name string, system func(C) (*explore.System, error), c C, quick, deep bool) evidence.Model {
	return evidence.Model{Name: name, Bounds: c.String(), System: Bind(system, c), Quick: quick, Deep: deep}
}
