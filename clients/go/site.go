package coordinator

import (
	"os"
	"regexp"
	"strings"
)

const (
	siteLabel    = "site"
	siteVariable = "COORDINATOR_SITE"
)

var sitePattern = regexp.MustCompile(`^[A-Za-z0-9._-]{1,63}$`)

// withSite finds the member's site, and the nodes that its connection file places there. The site is the label "site",
// or else the variable, or else that of the file.
func (m Member) withSite() (Member, error) {
	var file connectionFile
	if m.connection != nil {
		var err error
		if file, err = m.connection.read(); err != nil {
			return m, err
		}
	}
	source, site := siteVariable, strings.TrimSpace(os.Getenv(siteVariable))
	if site == "" {
		source, site = "the site in the connection file", file.site
	}
	if site != "" && !sitePattern.MatchString(site) {
		if len(site) > 32 {
			site = "a longer text" // it may be a token
		}
		return m, invalid(source, "1 to 63 of [A-Za-z0-9._-]", site)
	}
	m.defaultSite, m.Labels = site, labelsWithSite(m.Labels, site)
	if site = m.Labels[siteLabel]; site == "" || file.nodeSites == nil {
		return m, nil
	}
	m.nearNodes = map[string]bool{}
	for i, listed := range listedURL.FindAllString(file.urls, -1) {
		urls, err := nodeURLs(listed, "https")
		if err == nil && len(urls) == 1 && file.nodeSites[i] == site {
			m.nearNodes[urls[0]] = true
		}
	}
	return m, nil
}

// labelsWithSite returns a copy of the labels with that of the site, unless they name one themselves.
func labelsWithSite(labels map[string]string, site string) map[string]string {
	if _, isLabelled := labels[siteLabel]; isLabelled || site == "" {
		return copied(labels)
	}
	all := map[string]string{siteLabel: site}
	for key, value := range labels {
		all[key] = value
	}
	return all
}
