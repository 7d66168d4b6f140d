package declare

import (
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
)

// Model returns the model of configuration c.
func Model[C fmt.Stringer](name string, system func(C) (*explore.System, error), c C, quick, deep bool) evidence.Model {
	return evidence.Model{Name: name, Bounds: c.String(), System: bounds.Bind(system, c), Quick: quick, Deep: deep}
}
