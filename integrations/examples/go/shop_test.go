// Run these tests with: lab run ../cluster.yaml -- go test -count=1 -timeout=30m ./...
package shop

import (
	"os/exec"
	"testing"
)

// run returns the output of a command, and fails the test if the command fails.
func run(t *testing.T, program string, arguments ...string) string {
	t.Helper()
	output, err := exec.Command(program, arguments...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", program, arguments, err, output)
	}
	return string(output)
}

func TestShopOutlivesAWorker(t *testing.T) {
	run(t, "lab", "deploy", "-c", "../compose.yaml", "--name", "shop")
	run(t, "lab", "fault", "kill", "worker-1")
	run(t, "lab", "wait", "shop_web", "--timeout", "2m")
}

func TestResetGivesAFreshSwarm(t *testing.T) {
	run(t, "lab", "reset")
	if services := run(t, "docker", "service", "ls", "--quiet"); services != "" {
		t.Errorf("services are left: %s", services)
	}
	if nodes := run(t, "docker", "node", "ls", "--format", "{{.Status}}"); nodes != "Ready\nReady\n" {
		t.Errorf("the nodes are not ready: %s", nodes)
	}
}
