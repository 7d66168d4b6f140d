//go:build extended

package kubetest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAPIServerAcceptsTheManifests(t *testing.T) {
	optIn(t)
	c, url := startAPIServer(t)
	require.NoError(t, c.call(http.MethodPost, url+"/api/v1/namespaces",
		fmt.Sprintf(`{"metadata": {"name": %q, "labels": {"pod-security.kubernetes.io/warn": "restricted"}}}`, namespace), nil))
	create := func(version, kind, text string) error {
		group := "apis/" + version
		if version == "v1" {
			group = "api/v1"
		}
		return c.call(http.MethodPost, fmt.Sprintf("%s/%s/namespaces/%s/%ss?fieldValidation=Strict&dryRun=All", url, group, namespace, strings.ToLower(kind)), text, nil)
	}
	for name := range programs {
		m := readManifest(t, name)
		for _, o := range m {
			require.NoError(t, create(o.APIVersion, o.Kind, o.text))
		}
		pod := podOf(t, m["StatefulSet/"+name])
		require.NoError(t, create("v1", "Pod", pod))
		for _, mistake := range []struct{ right, wrong, complaint string }{
			{`"readinessProbe"`, `"readyProbe"`, "unknown field"},
			{`"periodSeconds":2`, `"periodSeconds":-2`, "Invalid value"},
			{`"runAsNonRoot":true`, `"runAsNonRoot":false`, "PodSecurity"},
		} {
			require.ErrorContains(t, create("v1", "Pod", strings.ReplaceAll(pod, mistake.right, mistake.wrong)), mistake.complaint)
		}
	}
}

// podOf returns a pod of a StatefulSet as JSON, with a volume for each claim.
func podOf(t *testing.T, set object) string {
	var all struct {
		Spec struct{ Template map[string]map[string]any }
	}
	require.NoError(t, json.Unmarshal([]byte(set.text), &all))
	pod := all.Spec.Template
	pod["metadata"]["name"] = set.Metadata.Name + "-0"
	for _, claim := range set.Spec.VolumeClaimTemplates {
		volume := map[string]any{"name": claim.Metadata.Name, "persistentVolumeClaim": map[string]any{"claimName": claim.Metadata.Name}}
		pod["spec"]["volumes"] = append(pod["spec"]["volumes"].([]any), volume)
	}
	return string(must(json.Marshal(pod)))
}

// startAPIServer runs kube-apiserver on loopback, with tenet-kv as its store.
func startAPIServer(t *testing.T) (_ client, url string) {
	program, err := exec.LookPath("kube-apiserver")
	if err != nil {
		t.Skip("kube-apiserver is not in PATH; this installs it in DIR/bin: micromamba create -p DIR -c conda-forge kubernetes-server")
	}
	secrets, c := issue(t, "api")
	own, store, port := filepath.Join(secrets, "api-server"), "127.0.0.1:"+freePort(), freePort()
	startProcess(t, "tenet-kv", "", build(t, "tenet-kv"), "serve", "--dir", t.TempDir(), "--listen=127.0.0.1:0", "--client-listen", store)
	await(t, "tenet-kv", func() error { return c.call(http.MethodGet, "http://"+store+"/readyz", "", nil) })
	busy.Lock()
	defer busy.Unlock()
	startProcess(t, "kube-apiserver", "", program, "--etcd-servers=http://"+store,
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--secure-port="+port, "--endpoint-reconciler-type=none",
		"--tls-cert-file="+own+"/tls.crt", "--tls-private-key-file="+own+"/tls.key", "--client-ca-file="+own+"/ca.crt", "--anonymous-auth=false",
		"--service-account-key-file="+own+"/tls.crt", "--service-account-signing-key-file="+own+"/tls.key", "--service-account-issuer=test",
		"--service-cluster-ip-range=10.96.0.0/24",
		"--disable-admission-plugins=ServiceAccount") // no controller creates the default account
	url = "https://127.0.0.1:" + port
	await(t, "kube-apiserver", func() error { return c.call(http.MethodGet, url+"/readyz", "", nil) })
	return c, url
}
