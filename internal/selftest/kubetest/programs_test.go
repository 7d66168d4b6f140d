//go:build extended

package kubetest

import (
	"fmt"
	"net/http"
	"slices"
)

// program is the client API of a program in deploy/, used as a counter.
type program interface {
	read(c client, address string) (int64, error)
	// increment returns the new value.
	increment(c client, address string) (int64, error)
	// checkMembers compares what clients learn about the voters with the pods.
	checkMembers(s *statefulSet, address string) error
}

var programs = map[string]program{"counter": counter{}, "tenet-kv": tenetKV{}}

type counter struct{}

func (counter) read(c client, address string) (value int64, err error) {
	err = c.call(http.MethodGet, "http://"+address, "", &value)
	return value, err
}

func (counter) increment(c client, address string) (value int64, err error) {
	err = c.call(http.MethodPost, "http://"+address+"/add/1", "", &value)
	return value, err
}

func (counter) checkMembers(*statefulSet, string) error { return nil } // its API has no members

// tenetKV counts with the version of one key, through the JSON gateway.
type tenetKV struct{}

type keyValue struct {
	Version int64 `json:"version,string"`
}

func (tenetKV) read(c client, address string) (int64, error) {
	var response struct{ KVs [1]keyValue }
	err := c.call(http.MethodPost, "https://"+address+"/v3/kv/range", `{"key": "YQ=="}`, &response)
	return response.KVs[0].Version, err
}

func (tenetKV) increment(c client, address string) (int64, error) {
	var response struct {
		Previous keyValue `json:"prev_kv"`
	}
	err := c.call(http.MethodPost, "https://"+address+"/v3/kv/put", `{"key": "YQ==", "prev_kv": true}`, &response)
	return response.Previous.Version + 1, err
}

func (tenetKV) checkMembers(s *statefulSet, address string) error {
	var response struct {
		Members []struct {
			Name       string
			ClientURLs []string
			IsLearner  bool
		}
	}
	if err := s.client.call(http.MethodPost, "https://"+address+"/v3/cluster/member/list", "{}", &response); err != nil {
		return err
	}
	var got, want []string
	for _, m := range response.Members {
		if !m.IsLearner {
			got = append(got, fmt.Sprint(m.Name, m.ClientURLs))
		}
	}
	for _, p := range s.running() {
		want = append(want, fmt.Sprintf("%s[https://%[1]s.%s:%s]", p.name, dnsName(s.Spec.ServiceName), s.ports[s.servicePort]))
	}
	return sameVoters(got, want)
}

func sameVoters(got, want []string) error {
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		return fmt.Errorf("the voters are %v, expected %v", got, want)
	}
	return nil
}
