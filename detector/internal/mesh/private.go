package mesh

import (
	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

var (
	admitMember  = private.AdmitMember.(func(*detector.Prober, machine.NodeID, detector.Incarnation, *machine.Output))
	forgetMember = private.ForgetMember.(func(*detector.Prober, machine.NodeID, *machine.Output))
)
