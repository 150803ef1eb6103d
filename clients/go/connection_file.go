package coordinator

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

var (
	connectionLine = regexp.MustCompile(`(?m)^[ \t\x{FEFF}]*(\w+)[ \t]*=[ \t]*(\S.*)$`)
	visibleASCII   = regexp.MustCompile(`^[!-~]+$`)
)

// connectionFile is a file of `coordctl setup`: lines of `key = value`, and then the CA's certificate. So the file itself
// serves as the PEM file of the CA.
type connectionFile struct{ urls, token string }

// readConnectionFile returns errors without the token, because they are logged.
func readConnectionFile(path string) (connectionFile, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return connectionFile{}, err
	}
	values := map[string]string{}
	for _, line := range connectionLine.FindAllStringSubmatch(string(text), -1) {
		if values[line[1]] == "" {
			values[line[1]] = strings.TrimSpace(line[2])
		}
	}
	file := connectionFile{urls: values["urls"], token: values["token"]}
	var missing string
	switch {
	case file.urls == "":
		missing = "line 'urls = ...'"
	case file.token == "":
		missing = "line 'token = ...'"
	case !strings.Contains(string(text), "-----END CERTIFICATE-----"):
		missing = "CA certificate"
	case len(file.token) > maxToken || !visibleASCII.MatchString(file.token):
		return connectionFile{}, fmt.Errorf("%s: a token must have 1 to %d visible ASCII characters, without spaces", path, maxToken)
	default:
		return file, nil
	}
	return connectionFile{}, fmt.Errorf("%s is not a complete connection file in UTF-8: it has no %s."+
		" Copy NAME.connection from the folder of `coordctl setup`", path, missing)
}

// withConnectionFile fills in the nodes and the CA from the member's connection file. That of the variable counts only if
// nothing names other nodes, which must not get its token.
func (m Member) withConnectionFile() (Member, error) {
	hasNodes := strings.Join(m.Nodes, "") != ""
	if m.ConnectionFile == "" && !hasNodes && os.Getenv("COORDINATOR_URLS") == "" {
		m.ConnectionFile = os.Getenv("COORDINATOR_CONNECTION_FILE")
	}
	if m.ConnectionFile == "" || m.Standalone {
		return m, nil
	}
	path, err := filepath.Abs(m.ConnectionFile) // the application may change directory
	if err != nil {
		return m, err
	}
	file, err := readConnectionFile(path)
	if err != nil {
		return m, err
	}
	m.ConnectionFile = path
	if !hasNodes {
		m.Nodes = []string{file.urls}
	}
	if m.CA == "" {
		m.CA = path
	}
	return m, nil
}
