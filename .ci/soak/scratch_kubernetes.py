"""A real Kubernetes of one node, without kube-proxy, in namespaces of its own. It leaves nothing on the machine."""

import json
import os
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

PROGRAMS = "etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kubectl helm coredns containerd runc"
CNI = Path("/usr/lib/cni")
# On the loopback interface: the address of the service "kubernetes", and that of DNS.
API, DNS = "10.96.0.1", "10.96.0.10"
WORK = Path("/var/lib/trial")
ZONE = "east"


def run(*command: str | Path, stdin: str | None = None, seconds: int = 300) -> str:
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, timeout=seconds, check=False)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, command))} ended with {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout


def until(what: str, condition: Callable[[], object], seconds: int = 300) -> None:
    deadline, trouble = time.monotonic() + seconds, ""
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except RuntimeError as failure:
            trouble = str(failure)
        time.sleep(2)
    raise TimeoutError(f"not within {seconds} s: {what}. {trouble}")


def get(*what: str) -> Any:
    return json.loads(run("kubectl", "get", *what, "-o", "json"))


def apply(kind: str, name: str, api: str = "v1", **fields: object) -> None:
    run(
        "kubectl",
        "apply",
        "-f",
        "-",
        stdin=json.dumps({"apiVersion": api, "kind": kind, "metadata": {"name": name}} | fields),
    )


def isolate() -> None:
    """Starts this program again in new namespaces; all that it starts ends with it. Exits with 77 if it cannot."""
    if os.environ.get("SCRATCH_KUBERNETES") == str(os.getppid()):
        return
    missing = [program for program in [*PROGRAMS.split(), str(CNI / "bridge")] if not shutil.which(program)]
    if missing or os.geteuid() != 0:
        print(f"This needs root and {PROGRAMS}, and the plugins of CNI. Missing: {missing or 'root'}", file=sys.stderr)
        sys.exit(77)
    spaces = ["--net", "--mount", "--uts", "--ipc", "--pid", "--fork", "--kill-child", "--mount-proc"]
    # The shell is process 1, and reaps the orphans.
    os.execvp("unshare", ["unshare", *spaces, "sh", "-c", 'SCRATCH_KUBERNETES=$$ "$@"; exit', "-", *sys.argv])


def start(logs: Path) -> None:
    _confine()
    _start_control_plane(logs)
    _start_node(logs)
    until("the node is ready", lambda: run("kubectl", "wait", "--for=condition=Ready", "node/machine"))


def add_image(name: str, root: Path, programs: list[str], **config: object) -> None:
    """Imports a folder as an image, with these programs or libraries of the machine and all that they load."""
    for file in {*programs, *re.findall(r"(/\S+) \(0x", run("ldd", *programs))}:
        (root / file[1:]).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, root / file[1:])
    parts = WORK / "image"
    parts.mkdir()
    run("tar", "-c", "-f", parts / "layer.tar", "-C", root, ".")
    layers = {"type": "layers", "diff_ids": ["sha256:" + run("sha256sum", parts / "layer.tar")[:64]]}
    architecture = {"x86_64": "amd64", "aarch64": "arm64"}[os.uname().machine]
    _write("image/config.json", {"architecture": architecture, "os": "linux", "config": config, "rootfs": layers})
    _write("image/manifest.json", [{"Config": "config.json", "RepoTags": [name], "Layers": ["layer.tar"]}])
    run("tar", "-c", "-f", WORK / "image.tar", "-C", parts, "layer.tar", "config.json", "manifest.json")
    run("ctr", "-n", "k8s.io", "images", "import", WORK / "image.tar")
    run("rm", "-r", parts, root, WORK / "image.tar")


def add_volume(name: str) -> None:
    (WORK / name).mkdir()
    here = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}
    volume = {"local": {"path": str(WORK / name)}, "nodeAffinity": {"required": {"nodeSelectorTerms": [here]}}}
    apply("PersistentVolume", name, spec=volume | {"capacity": {"storage": "10Gi"}, "accessModes": ["ReadWriteOnce"]})


def _write(name: str, content: object) -> Path:
    (WORK / name).write_text(content if isinstance(content, str) else json.dumps(content))
    return WORK / name


def _spawn(logs: Path, program: str, options: str) -> None:
    with (logs / f"{program}.log").open("w") as log:
        subprocess.Popen([program, *options.split()], stdout=log, stderr=log)


def _confine() -> None:
    """The kubelet would change settings of the kernel and make control groups. So limits of pods are not enforced."""
    for folder in "/run", "/var/lib", "/var/log":
        run("mount", "-t", "tmpfs", "tmpfs", folder)
    for folder in "/proc/sys/kernel", "/proc/sys/vm":
        run("mount", "--bind", "-o", "ro", folder, folder)
    WORK.mkdir()
    for setting, value in ("vm/overcommit_memory", "1"), ("kernel/panic", "10"), ("kernel/panic_on_oops", "1"):
        run("mount", "--bind", _write(Path(setting).name, value), f"/proc/sys/{setting}")
    for folder in run("findmnt", "-n", "-l", "-t", "cgroup,cgroup2", "-o", "TARGET").split():
        run("mount", "-o", "remount,bind,ro", folder)
    run("mount", "--make-rshared", "/")
    run("ip", "link", "set", "lo", "up")
    for address in API, DNS:
        run("ip", "address", "add", address, "dev", "lo")


def _start_control_plane(logs: Path) -> None:
    key, certificate, token = WORK / "key.pem", WORK / "certificate.pem", os.urandom(16).hex()
    request = f"req -x509 -newkey rsa:2048 -nodes -subj /CN=trial -addext subjectAltName=IP:{API}"
    run("openssl", *request.split(), "-keyout", key, "-out", certificate)
    cluster = {"server": f"https://{API}", "certificate-authority": str(certificate)}
    access = {
        "clusters": [{"name": "trial", "cluster": cluster}],
        "users": [{"name": "trial", "user": {"token": token}}],
        "contexts": [{"name": "trial", "context": {"cluster": "trial", "user": "trial"}}],
    }
    config = _write("kubeconfig", {"apiVersion": "v1", "kind": "Config", "current-context": "trial"} | access)
    os.environ.update(KUBECONFIG=str(config), KUBECACHEDIR=str(WORK / "cache"), XDG_CACHE_HOME=str(WORK / "cache"))
    tokens = _write("tokens", f"{token},admin,admin,system:masters")
    _spawn(logs, "etcd", f"--data-dir {WORK}/etcd --log-level warn")
    _spawn(
        logs,
        "kube-apiserver",
        f"""--etcd-servers http://127.0.0.1:2379 --bind-address {API} --advertise-address {API} --secure-port 443
        --service-cluster-ip-range 10.96.0.0/24 --tls-cert-file {certificate} --tls-private-key-file {key}
        --token-auth-file {tokens} --authorization-mode RBAC --service-account-issuer https://{API}
        --service-account-key-file {certificate} --service-account-signing-key-file {key}
        --kubelet-preferred-address-types InternalIP""",
    )
    until("the API server answers", lambda: run("kubectl", "get", "--raw", "/readyz"))
    common = f"--kubeconfig {config} --leader-elect=false --secure-port 0"
    _spawn(logs, "kube-scheduler", common)
    _spawn(
        logs, "kube-controller-manager", f"{common} --root-ca-file {certificate} --flex-volume-plugin-dir {WORK}/flex"
    )
    zones = _write("Corefile", f". {{\nbind {DNS}\nkubernetes cluster.local {{\nkubeconfig {config}\n}}\n}}\n")
    _spawn(logs, "coredns", f"-conf {zones}")
    run("mount", "--bind", _write("resolv.conf", f"nameserver {DNS}\n"), "/etc/resolv.conf")


def _start_node(logs: Path) -> None:
    (WORK / "cni").mkdir()
    addresses = {"type": "host-local", "subnet": "10.244.0.0/24"}
    bridge = {"type": "bridge", "isDefaultGateway": True, "ipam": addresses}
    _write("cni/pods.conflist", {"cniVersion": "0.4.0", "name": "pods", "plugins": [bridge]})
    runc = _write("runc", '#!/bin/sh\nexec runc --rootless=true "$@"\n')
    runc.chmod(0o755)
    runtime = f"""version = 2
        disabled_plugins = ["io.containerd.internal.v1.opt"]
        [plugins."io.containerd.grpc.v1.cri"]
        sandbox_image = "docker.io/library/pause:trial"
        disable_cgroup = true
        disable_apparmor = true
        restrict_oom_score_adj = true
        cni = {{bin_dir = "{CNI}", conf_dir = "{WORK}/cni"}}
        [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
        runtime_type = "io.containerd.runc.v2"
        options = {{BinaryName = "{runc}"}}"""
    _spawn(logs, "containerd", f"--config {_write('containerd.toml', runtime)}")
    until("containerd answers", lambda: run("ctr", "version"))
    add_image("pause:trial", WORK / "pause", ["/bin/sleep"], Entrypoint=["/bin/sleep", "infinity"], User="65535")
    kubelet = {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "address": API,
        "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
        "authorization": {"mode": "AlwaysAllow"},
        "cgroupsPerQOS": False,
        "clusterDNS": [DNS],
        "clusterDomain": "cluster.local",
        "containerRuntimeEndpoint": "unix:///run/containerd/containerd.sock",
        "enforceNodeAllocatable": [],
        "evictionHard": {"memory.available": "1Mi"},
        "failCgroupV1": False,
        "failSwapOn": False,
        "featureGates": {"KubeletInUserNamespace": True},
        "makeIPTablesUtilChains": False,
        "volumePluginDir": str(WORK / "flex"),
    }
    _spawn(
        logs,
        "kubelet",
        f"""--config {_write("kubelet.json", kubelet)} --kubeconfig {os.environ["KUBECONFIG"]} --node-ip {API}
        --hostname-override machine --node-labels topology.kubernetes.io/zone={ZONE}""",
    )
