package coordinator

import (
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const connectionText = "# orders\nurls = https://n1:7402\ntoken = secret\n" +
	"-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n"

func writeConnectionFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "orders.connection")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func readConnectionFile(given string) (connectionFile, error) {
	source, err := openConnectionFile(given)
	if err != nil {
		return connectionFile{}, err
	}
	return source.read()
}

func TestContentAsEditorsAndSecretStoresChangeIt(t *testing.T) {
	whole := "# " + strings.Repeat("comment ", 30) + "\n" + connectionText
	for _, text := range []string{
		whole, strings.ReplaceAll(whole, "\n", "\r"), strings.ReplaceAll(whole, "\n", "\n    "),
		strings.ReplaceAll(whole, "\n", " "), fmt.Sprintf("%q", whole), strings.Replace(whole, "secret", `"secret"`, 1),
		base64.StdEncoding.EncodeToString([]byte(whole)), strings.ReplaceAll(whole, "\n", "\n\uFEFF"),
	} {
		for _, given := range []string{text, writeConnectionFile(t, text)} {
			file, err := readConnectionFile(given)
			if err != nil || file.urls != "https://n1:7402" || file.token != "secret" ||
				file.certificates != connectionText[strings.Index(connectionText, "-----"):] {
				t.Error(text, file, err)
			}
		}
	}
}

func TestSitesOfAConnectionFile(t *testing.T) {
	file, err := readConnectionFile("site = fra\nnode_sites = ams\n" + connectionText)
	if err != nil || file.site != "fra" || fmt.Sprint(file.nodeSites) != "[ams]" {
		t.Error(file, err)
	}
	_, err = readConnectionFile("node_sites = ams,fra\n" + connectionText)
	if err == nil || !strings.Contains(err.Error(), "node_sites has 2 entries, but urls has 1") {
		t.Error(err)
	}
}

func TestTokenInTheWrongOptionIsNotShown(t *testing.T) {
	token := "coord_" + strings.Repeat("s3cret", 7)
	for _, value := range []string{token, "token = " + token} {
		for _, member := range []Member{{ConnectionFile: value}, {TokenFile: value}, {Key: value}, {Nodes: []string{value}}} {
			if _, err := member.withConnectionFile(); err == nil || strings.Contains(err.Error(), "s3cret") {
				t.Error(err)
			}
		}
	}
}

func TestConnectionFileAsWindowsSavesIt(t *testing.T) {
	file, err := readConnectionFile(writeConnectionFile(t, "\uFEFF"+strings.ReplaceAll(connectionText, "\n", "\r\n")))
	if err != nil || file.urls != "https://n1:7402" || file.token != "secret" {
		t.Fatal(file, err)
	}
}

func TestCommentAfterAValueIsNoPartOfIt(t *testing.T) {
	file, err := readConnectionFile(writeConnectionFile(t, "site = fra  # moved\n"+connectionText))
	if err != nil || file.site != "fra" {
		t.Fatal(file.site, err)
	}
}

func TestAnotherEncodingIsNamed(t *testing.T) {
	wide := strings.Join(strings.Split(connectionText, ""), "\x00") + "\x00"
	if _, err := readConnectionFile(writeConnectionFile(t, "\xFF\xFE"+wide)); err != nil {
		t.Error(err)
	}
	for name, text := range map[string]string{"UTF-16 without": wide, "Windows-1252": "site = k\xF6ln\n" + connectionText} {
		if _, err := readConnectionFile(writeConnectionFile(t, text)); err == nil || !strings.Contains(err.Error(), name) {
			t.Error(name, err)
		}
	}
}

func TestIncompleteConnectionFileIsNamedWithoutItsToken(t *testing.T) {
	for _, part := range []string{"urls", "token", "END"} {
		_, err := readConnectionFile(writeConnectionFile(t, strings.Replace(connectionText, part, "x", 1)))
		if err == nil || !strings.Contains(err.Error(), "is not a complete") || strings.Contains(err.Error(), "secret") {
			t.Error(part, err)
		}
	}
}

func TestTokenOfTheVariableIsNotSentToOtherNodes(t *testing.T) {
	t.Setenv("COORDINATOR_CONNECTION_FILE", writeConnectionFile(t, connectionText))
	t.Setenv("COORDINATOR_URLS", "")
	usesFile := func(given Member) bool {
		member, err := given.withConnectionFile()
		if err != nil {
			t.Fatal(err)
		}
		return member.ConnectionFile != ""
	}
	if !usesFile(Member{}) || usesFile(Member{Nodes: []string{"other:7402"}}) {
		t.Error("the variable must count only without nodes")
	}
	t.Setenv("COORDINATOR_URLS", "other:7402")
	if usesFile(Member{}) {
		t.Error("the variable must not count beside COORDINATOR_URLS")
	}
}
