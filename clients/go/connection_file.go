package coordinator

import (
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"unicode/utf16"
	"unicode/utf8"
)

const connectionKey = `(?:endpoints|urls|token|site|node_sites)[ \t]*=`

var (
	connectionLine    = regexp.MustCompile(`(?m)^[ \t]*(\w+)[ \t]*=[ \t]*(\S.*)$`)
	connectionContent = regexp.MustCompile(`(?m)^[ \t]*` + connectionKey + `|-----BEGIN `)
	lineComment       = regexp.MustCompile(`\s+#.*`)
	joinedLine        = regexp.MustCompile(` (` + connectionKey + `|#|-----BEGIN )`)
	caCertificate     = regexp.MustCompile(`-----BEGIN CERTIFICATE-----([A-Za-z0-9+/=\s]*)-----END CERTIFICATE-----`)
	listedURL         = regexp.MustCompile(`[^,"'\s]+`)
	secret            = regexp.MustCompile(`coord_[\w-]{32,}|eyJ[\w-]{8,}\.[\w-]{8,}\.|PRIVATE KEY-----`)
	visibleASCII      = regexp.MustCompile(`^[!-~]+$`)
)

// connectionFile is a file of `coordctl setup`: lines of `key = value`, and then the CA's certificate.
type connectionFile struct {
	urls, token  string
	certificates string   // of the CA, in PEM format
	site         string   // of the caller; may be empty
	nodeSites    []string // in the order of the URLs; empty if the file names none
}

// connectionSource is where a connection file comes from. A regular file is read again for each request.
type connectionSource struct {
	name    string  // the absolute path, unless the content was given
	content *string // nil for a regular file
}

// pipes has what was read from each pipe, because a pipe gives its content only once.
var pipes struct {
	sync.Mutex
	read []pipeContent
}

type pipeContent struct {
	pipe os.FileInfo
	text string
}

// openConnectionFile takes the path of a file or a pipe, or the content.
func openConnectionFile(given string) (*connectionSource, error) {
	info, err := os.Stat(given)
	switch {
	case err != nil && connectionContent.MatchString(restoredLines(given)):
		return &connectionSource{name: "the given text", content: &given}, nil
	case err != nil && mayBeSecret(given):
		return nil, errors.New("the value is neither the path nor the content of a connection file." +
			" It is not shown, because it may be a token")
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		text, err := readPipe(given, info)
		return &connectionSource{name: given, content: &text}, err
	}
	path, err := filepath.Abs(given) // the application may change directory
	return &connectionSource{name: path}, err
}

// read returns errors without the token, because they are logged.
func (s *connectionSource) read() (connectionFile, error) {
	if s.content != nil {
		return parseConnectionFile(s.name, *s.content)
	}
	text, err := readText(s.name)
	if err != nil {
		return connectionFile{}, err
	}
	return parseConnectionFile(s.name, text)
}

func parseConnectionFile(name, text string) (connectionFile, error) {
	text = restoredLines(text)
	values := map[string]string{}
	for _, line := range connectionLine.FindAllStringSubmatch(text, -1) {
		if values[line[1]] == "" {
			values[line[1]] = unquoted(lineComment.ReplaceAllString(line[2], ""))
		}
	}
	file := connectionFile{urls: values["urls"], token: values["token"], site: values["site"]}
	for _, found := range caCertificate.FindAllStringSubmatch(text, -1) {
		body := strings.Join(strings.Fields(found[1]), "\n")
		file.certificates += "-----BEGIN CERTIFICATE-----\n" + body + "\n-----END CERTIFICATE-----\n"
	}
	if values["node_sites"] != "" {
		for _, site := range strings.Split(values["node_sites"], ",") {
			file.nodeSites = append(file.nodeSites, strings.TrimSpace(site))
		}
	}
	var missing string
	switch nodes := len(listedURL.FindAllString(file.urls, -1)); {
	case file.urls == "":
		missing = "line 'urls = ...'"
	case file.token == "":
		missing = "line 'token = ...'"
	case file.certificates == "":
		missing = "CA certificate"
	case len(file.token) > maxToken || !visibleASCII.MatchString(file.token):
		return connectionFile{}, fmt.Errorf("%s: a token must have 1 to %d visible ASCII characters, without spaces", name, maxToken)
	case file.nodeSites != nil && len(file.nodeSites) != nodes:
		return connectionFile{}, fmt.Errorf("%s: node_sites has %d entries, but urls has %d."+
			" Name one site for each node, in the same order", name, len(file.nodeSites), nodes)
	default:
		return file, nil
	}
	return connectionFile{}, fmt.Errorf("%s is not a complete connection file: it has no %s."+
		" Copy NAME.connection from the folder of `coordctl setup`", name, missing)
}

// withConnectionFile fills in the nodes from the member's connection file. That of the variable counts only if nothing
// names other nodes, which must not get its token.
func (m Member) withConnectionFile() (Member, error) {
	if err := m.refuseSecrets(); err != nil {
		return m, err
	}
	hasNodes := strings.Join(m.Nodes, "") != ""
	if m.ConnectionFile == "" && !hasNodes && os.Getenv("COORDINATOR_URLS") == "" {
		m.ConnectionFile = os.Getenv("COORDINATOR_CONNECTION_FILE")
	}
	if m.ConnectionFile == "" || m.Standalone {
		return m, nil
	}
	source, err := openConnectionFile(m.ConnectionFile)
	if err != nil {
		return m, err
	}
	file, err := source.read()
	if err != nil {
		return m, err
	}
	m.connection = source
	if !hasNodes {
		m.Nodes = []string{file.urls}
	}
	return m, nil
}

// refuseSecrets refuses a token or key in an option that takes a path or an address, because later errors would quote it.
func (m Member) refuseSecrets() error {
	nodes := strings.Join(m.Nodes, " ")
	if nodes == "" {
		nodes = os.Getenv("COORDINATOR_URLS")
	}
	for name, value := range map[string]string{
		"Nodes": nodes, "CA": m.CA, "Certificate": m.Certificate, "Key": m.Key, "TokenFile": m.TokenFile,
	} {
		if !secret.MatchString(value) {
			continue
		}
		if _, err := os.Stat(value); err != nil {
			return fmt.Errorf("%s contains a token or key, but takes only its path or an address", name)
		}
	}
	return nil
}

// authorities returns the trusted certificates in PEM format, and the name of their file. An empty name: the system's.
func (m Member) authorities() (pem, name string, err error) {
	switch {
	case m.CA != "":
		content, err := os.ReadFile(m.CA)
		return string(content), m.CA, err
	case m.connection != nil:
		file, err := m.connection.read()
		return file.certificates, m.connection.name, err
	}
	return "", "", nil
}

func mayBeSecret(value string) bool {
	looksLikePath := strings.Contains(value, "/") || strings.HasSuffix(value, ".connection") || len(value) < 20
	return !looksLikePath || len(value) > 512 || secret.MatchString(value)
}

func readPipe(path string, info os.FileInfo) (string, error) {
	pipes.Lock()
	defer pipes.Unlock()
	for _, known := range pipes.read {
		if os.SameFile(known.pipe, info) {
			return known.text, nil
		}
	}
	text, err := readText(path)
	if err == nil {
		pipes.read = append(pipes.read, pipeContent{info, text})
	}
	return text, err
}

// readText reads UTF-8, or UTF-16 with a byte-order mark.
func readText(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }()
	data, err := io.ReadAll(io.LimitReader(file, 1<<20))
	text := string(data)
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		if len(data) >= 2 && order.Uint16(data) == 0xFEFF {
			units := make([]uint16, len(data)/2)
			for i := range units {
				units[i] = order.Uint16(data[2*i:])
			}
			text = string(utf16.Decode(units))
		}
	}
	switch {
	case strings.ContainsRune(text, 0):
		return "", fmt.Errorf("%s: is binary, UTF-32, or UTF-16 without a byte-order mark. Save it as UTF-8 text", path)
	case !utf8.ValidString(text):
		return "", fmt.Errorf("%s: is in an 8-bit encoding such as Windows-1252. Save it as UTF-8 text", path)
	}
	return text, err
}

// restoredLines accepts quotes around everything, Base64, byte-order marks, and line ends that are CR, written as \n, or spaces.
func restoredLines(given string) string {
	text := unquoted(given)
	if compact := strings.Join(strings.Fields(text), ""); len(compact) >= 256 {
		if data, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(compact, "=")); err == nil {
			text = string(data)
		}
	}
	text = strings.TrimSpace(strings.NewReplacer("\uFEFF", "", "\r", "\n").Replace(text))
	if !strings.Contains(text, "\n") {
		text = strings.NewReplacer(`\r\n`, "\n", `\n`, "\n").Replace(text)
	}
	if !strings.Contains(text, "\n") {
		text = joinedLine.ReplaceAllString(text, "\n$1")
	}
	return text
}

func unquoted(value string) string {
	bare := strings.TrimSpace(strings.ReplaceAll(value, "\u00A0", " "))
	if last := len(bare) - 1; last > 0 && bare[0] == bare[last] && (bare[0] == '"' || bare[0] == '\'') {
		return strings.TrimSpace(bare[1:last])
	}
	return bare
}
