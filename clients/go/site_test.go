package coordinator

import (
	"errors"
	"log"
	"testing"
)

const fileWithSites = "urls = https://n1:7402,https://n2:7402,https://n3:7402\nnode_sites = fra,ams,hel\nsite = ams\n" +
	"token = secret\n-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n"

func memberInSite(t *testing.T, variable string, labels map[string]string) (Member, error) {
	t.Helper()
	t.Setenv(siteVariable, variable)
	member, err := Member{Pool: "billing", Instance: "a", Labels: labels, ConnectionFile: fileWithSites}.withConnectionFile()
	if err != nil {
		t.Fatal(err)
	}
	return member.withSite()
}

func TestLabelPrecedesVariableAndFile(t *testing.T) {
	nodes := []string{"https://n1:7402", "https://n2:7402", "https://n3:7402"}
	for _, each := range []struct {
		variable   string
		labels     map[string]string
		site, node string
	}{
		{"", nil, "ams", nodes[1]},
		{" hel\n", nil, "hel", nodes[2]},
		{"hel", map[string]string{"site": "fra"}, "fra", nodes[0]},
	} {
		member, err := memberInSite(t, each.variable, each.labels)
		for incarnation := uint64(1); incarnation <= 20; incarnation++ { // shuffles the other nodes
			first := newStateMachine(member, nodes, incarnation, log.Default()).nextRequest(0)
			if err != nil || first.node != each.node || member.Labels["site"] != each.site {
				t.Fatal(each, first.node, member.Labels, err)
			}
		}
	}
}

func TestInvalidSiteIsRefused(t *testing.T) {
	if _, err := memberInSite(t, "eu west", nil); !errors.Is(err, ErrRejected) {
		t.Error(err)
	}
}
