//go:build extended

package kubetest

import (
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/replicated"
)

// statefulSet stands in for Kubernetes: it runs the pods of a manifest as
// processes, each on a loopback address of its own.
type statefulSet struct {
	object
	container
	t                            *testing.T
	client                       client
	program, secrets, disks, dns string
	// ports has a free port for each name of a container port.
	ports       map[string]string
	servicePort string
	lastIP      netip.Addr

	mu   sync.Mutex // only the test's goroutine writes pods, so it reads without mu
	pods map[int]*pod
}

type pod struct {
	*process
	name string
	ip   netip.Addr
	// served counts the successful rounds of the load.
	served atomic.Int64
}

func newStatefulSet(t *testing.T, name string) *statefulSet {
	m := readManifest(t, name)
	s := &statefulSet{
		object: m["StatefulSet/"+name], t: t, program: build(t, name), disks: t.TempDir(), ports: map[string]string{},
		servicePort: m["Service/"+name].Spec.Ports[0].TargetPort, lastIP: netip.MustParseAddr("127.0.0.1"), pods: map[int]*pod{},
	}
	s.container = s.Spec.Template.Spec.Containers[0]
	s.secrets, s.client = issue(t, name)
	for _, p := range s.Ports {
		s.ports[p.Name] = freePort()
	}
	s.dns = serveDNS(t, s.lookup)
	return s
}

func freePort() string {
	return fmt.Sprint(netip.MustParseAddrPort(must(loopback.Addresses(1))[0]).Port())
}

func (s *statefulSet) running() []*pod {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Values(s.pods))
}

// lookup resolves the name of the headless Service.
func (s *statefulSet) lookup(name string) (addresses []netip.Addr) {
	if name == dnsName(s.Spec.ServiceName) {
		for _, p := range s.running() {
			addresses = append(addresses, p.ip)
		}
	}
	return addresses
}

func (s *statefulSet) address(p *pod, port string) string {
	return net.JoinHostPort(p.ip.String(), s.ports[port])
}

// commandLine expands the container's arguments. For lack of namespaces, it also
// replaces mount paths and ports, and binds wildcard addresses to the pod's.
func (s *statefulSet) commandLine(p *pod) (args []string) {
	fields := map[string]string{"metadata.name": p.name, "metadata.namespace": namespace, "status.podIP": p.ip.String()}
	volumes := map[string]string{}
	for _, v := range s.Spec.Template.Spec.Volumes {
		volumes[v.Name] = filepath.Join(s.secrets, v.Secret.SecretName)
	}
	for _, claim := range s.Spec.VolumeClaimTemplates {
		volumes[claim.Metadata.Name] = filepath.Join(s.disks, p.name, claim.Metadata.Name)
		require.NoError(s.t, os.MkdirAll(volumes[claim.Metadata.Name], 0o700))
	}
	var pairs []string
	for _, e := range s.Env {
		pairs = append(pairs, "$("+e.Name+")", fields[e.ValueFrom.FieldRef.FieldPath])
	}
	for _, m := range s.VolumeMounts {
		require.DirExists(s.t, volumes[m.Name])
		pairs = append(pairs, "="+m.MountPath+"/", "="+volumes[m.Name]+"/")
	}
	for _, port := range s.Ports {
		number := fmt.Sprint(":", port.ContainerPort)
		pairs = append(pairs, "="+number, "="+s.address(p, port.Name), number, ":"+s.ports[port.Name])
	}
	for _, arg := range s.Args {
		expanded := strings.NewReplacer(pairs...).Replace(arg)
		require.False(s.t, expanded == arg && strings.ContainsAny(arg, "/:$"), "%s uses an undeclared volume, port or variable", arg)
		args = append(args, expanded)
	}
	return args
}

// start starts pods at addresses that no pod has had.
func (s *statefulSet) start(ordinals ...int) {
	for _, i := range ordinals {
		s.lastIP = s.lastIP.Next()
		s.startAt(i, s.lastIP)
	}
}

func (s *statefulSet) startAt(ordinal int, ip netip.Addr) {
	p := &pod{name: fmt.Sprint(s.Metadata.Name, "-", ordinal), ip: ip}
	p.process = startProcess(s.t, fmt.Sprint(p.name, " at ", ip), s.dns, s.program, s.commandLine(p)...)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pods[ordinal] = p
}

// terminate deletes a pod gracefully. Its volume remains.
func (s *statefulSet) terminate(ordinal int) {
	grace := time.Duration(s.Spec.Template.Spec.TerminationGracePeriodSeconds) * time.Second
	require.NoError(s.t, s.pods[ordinal].terminate(grace), "the exit of pod %d", ordinal)
	s.kill(ordinal)
}

// kill deletes pods with SIGKILL, and returns them.
func (s *statefulSet) kill(ordinals ...int) (killed []*pod) {
	for _, i := range ordinals {
		s.pods[i].kill()
		killed = append(killed, s.pods[i])
		s.mu.Lock()
		delete(s.pods, i)
		s.mu.Unlock()
	}
	return killed
}

func (s *statefulSet) wipe(p *pod) {
	require.NoError(s.t, os.RemoveAll(filepath.Join(s.disks, p.name)))
}

func (s *statefulSet) probe(p *pod, which probe) error {
	return s.client.call(http.MethodGet, "http://"+s.address(p, which.HTTPGet.Port)+which.HTTPGet.Path, "", nil)
}

func (s *statefulSet) awaitReady(p *pod) {
	await(s.t, "the start of "+p.name, func() error { return s.probe(p, s.StartupProbe) })
	await(s.t, "the readiness of "+p.name, func() error {
		require.NoError(s.t, s.probe(p, s.LivenessProbe))
		return s.probe(p, s.ReadinessProbe)
	})
}

// status reads the page that package monitor serves beside the probes.
func (s *statefulSet) status(p *pod) (status replicated.Status) {
	ready := s.ReadinessProbe.HTTPGet
	require.NoError(s.t, s.client.call(http.MethodGet, "http://"+s.address(p, ready.Port)+path.Join(ready.Path, "../status"), "", &status))
	return status
}
