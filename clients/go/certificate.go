package coordinator

import (
	"crypto/tls"
	"fmt"
	"os"
	"regexp"
	"strings"
)

var pemCertificate = regexp.MustCompile(`-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----`)

// loadChain loads a chain in any order. Package tls expects the certificate of the key first.
func loadChain(certificateFile, keyFile string) (tls.Certificate, error) {
	text, err := os.ReadFile(certificateFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := os.ReadFile(keyFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	pair, asGiven := tls.X509KeyPair(text, key)
	if asGiven == nil {
		return pair, nil
	}
	chain := pemCertificate.FindAllString(string(text), -1)
	for own := 1; own < len(chain); own++ {
		chain[0], chain[own] = chain[own], chain[0]
		if pair, err = tls.X509KeyPair([]byte(strings.Join(chain, "\n")), key); err == nil {
			return pair, nil
		}
	}
	return tls.Certificate{}, asGiven
}

// explainWithheld explains the alert "certificate required" to a user who has a certificate.
func explainWithheld(err error, certificateFile string) error {
	if err == nil || certificateFile == "" || !strings.Contains(err.Error(), "tls: certificate required") {
		return err
	}
	return fmt.Errorf("the node requires a client certificate, and can't use %s: it accepts only RSA, P-256 and P-384 keys,"+
		" unless it uses the JDK's TLS, and only certificates from a CA in its client_ca: %w", certificateFile, err)
}
