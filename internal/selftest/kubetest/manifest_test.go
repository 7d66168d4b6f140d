//go:build extended

package kubetest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

// object has the fields of a Service, PodDisruptionBudget or StatefulSet that the
// tests use.
type object struct {
	text             string // all of it, as JSON
	APIVersion, Kind string
	Metadata         struct{ Name string }
	Spec             struct {
		Selector                 map[string]any
		ClusterIP                string
		PublishNotReadyAddresses bool
		Ports                    []struct{ TargetPort string }

		Replicas                         int
		ServiceName, PodManagementPolicy string
		VolumeClaimTemplates             []object
		Template                         struct {
			Metadata struct{ Labels map[string]any }
			Spec     podSpec
		}
	}
}

type podSpec struct {
	TerminationGracePeriodSeconds int
	Containers                    [1]container
	Volumes                       []struct {
		Name   string
		Secret struct{ SecretName string }
	}
	TopologySpreadConstraints []struct {
		MinDomains       int
		NodeTaintsPolicy string
	}
}

type container struct {
	Args []string
	Env  []struct {
		Name, Value string
		ValueFrom   struct{ FieldRef struct{ FieldPath string } }
	}
	Ports []struct {
		Name          string
		ContainerPort int
	}
	Resources                                   struct{ Requests, Limits struct{ Memory string } }
	VolumeMounts                                []struct{ Name, MountPath string }
	StartupProbe, LivenessProbe, ReadinessProbe probe
}

type probe struct{ HTTPGet struct{ Path, Port string } }

// manifest has the objects of a file by KIND/NAME.
type manifest map[string]object

func readManifest(t *testing.T, name string) manifest {
	m := manifest{}
	for document := range strings.SplitSeq(string(must(os.ReadFile(filepath.Join(root, "deploy", name, "kubernetes.yaml")))), "\n---") {
		var fields map[string]any
		require.NoError(t, yaml.Unmarshal([]byte(document), &fields))
		o := object{text: string(must(json.Marshal(fields)))}
		require.NoError(t, json.Unmarshal([]byte(o.text), &o))
		m[o.Kind+"/"+o.Metadata.Name] = o
	}
	return m
}

// TestManifests checks what statefulSet assumes, and kube-apiserver does not check.
func TestManifests(t *testing.T) {
	for name := range programs {
		m := readManifest(t, name)
		set := m["StatefulSet/"+name].Spec
		peers, labels := m["Service/"+set.ServiceName].Spec, set.Template.Metadata.Labels
		require.Equal(t, "Parallel", set.PodManagementPolicy)
		require.Equal(t, "None", peers.ClusterIP)
		require.True(t, peers.PublishNotReadyAddresses)
		require.Equal(t, labels, peers.Selector)
		require.Equal(t, labels, m["Service/"+name].Spec.Selector)
		require.Equal(t, labels, m["PodDisruptionBudget/"+name].Spec.Selector["matchLabels"])
	}
}

func TestManifestsLimitMemory(t *testing.T) {
	mebibytes := func(quantity string) int {
		var number int
		var unit string
		_, err := fmt.Sscanf(strings.TrimSuffix(quantity, "B"), "%d%s", &number, &unit)
		require.NoError(t, err, "the quantity %q", quantity)
		return number * map[string]int{"Mi": 1, "Gi": 1024}[unit]
	}
	for name := range programs {
		c := readManifest(t, name)["StatefulSet/"+name].Spec.Template.Spec.Containers[0]
		variables := map[string]string{}
		for _, e := range c.Env {
			variables[e.Name] = e.Value
		}
		request := mebibytes(c.Resources.Requests.Memory)
		require.Less(t, mebibytes(variables["GOMEMLIMIT"]), request, "a pod above its request is evicted first")
		require.LessOrEqual(t, request, mebibytes(c.Resources.Limits.Memory))
	}
}

func TestManifestsKeepVotersApart(t *testing.T) {
	for name := range programs {
		spreads := readManifest(t, name)["StatefulSet/"+name].Spec.Template.Spec.TopologySpreadConstraints
		require.NotEmpty(t, spreads)
		for _, spread := range spreads {
			require.Equal(t, 3, spread.MinDomains, "a drain would put two voters on one machine")
			require.Equal(t, "Honor", spread.NodeTaintsPolicy, "pods would wait for a machine of the control plane")
		}
	}
}
