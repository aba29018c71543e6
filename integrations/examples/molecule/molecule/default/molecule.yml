# Run this scenario with: lab run ../cluster.yaml -- molecule test
# lab run creates and removes the machines, so the scenario needs no driver.
ansible:
  executor:
    args:
      ansible_playbook: ["--inventory=${ANSIBLE_INVENTORY}"]
scenario:
  test_sequence: [converge, side_effect, verify, cleanup]
