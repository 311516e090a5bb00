"""Checks packaging/deploy with Compose, Helm and Prometheus. `./dev deployments` installs them."""

import contextlib
import json
import os
import pathlib
import re
import shutil
import socket
import subprocess
import urllib.parse
import urllib.request

import pytest
import yaml
from answers_test import delete_three_points, stop_a_follower
from cluster_support import TOKEN, Cluster
from resources_test import leave_free, mount
from server_support import ROOT, Server, program, wait_until

DEPLOY, TOOLS = pathlib.Path(ROOT, "packaging/deploy"), pathlib.Path(os.environ["GRAPE_DEPLOY_TOOLS"])
SECRETS = {"token": TOKEN, "api-key": "a key"}
RULES = yaml.safe_load((DEPLOY / "alerts.yaml").read_text())
PAGE = pathlib.Path(ROOT, "docs/alerts.md").read_text()


def run(tool, *words, **variables):
    done = subprocess.run([TOOLS / tool, *words], env=os.environ | variables, capture_output=True, text=True,
                          check=False)
    return done.stdout if done.returncode == 0 else "failed: " + done.stderr


class RenderedCluster(Cluster):
    """`container(number)` returns the command and the variables of a node. Its paths and host names are replaced."""

    def __init__(self, folder, size, container, hosts):
        super().__init__(folder, size)
        self.container, self.hosts = container, hosts

    def launch(self, number, folder, options, settings):
        words, variables = self.container(number)
        assert variables["GRAPE__SERVICE__HOST"] == "0.0.0.0"
        variables |= {"PATH": f"{os.path.dirname(program())}:{os.environ['PATH']}", "GRAPE__LOGGER__FORMAT": "json",
                      "GRAPE__SERVICE__HOST": self.address(number), "GRAPE__CLUSTER__P2P__HOST": self.address(number)}
        for name, other in self.hosts(number).items():
            words = [each.replace(name, self.address(other)) for each in words]
        words = [each.replace("/var/lib/grape", folder).replace("/etc/grape", f"{ROOT}/packaging/debian")
                 for each in words]
        # The shell drops the arguments that Server adds.
        script = f'exec "${{@:1:{len(words)}}}"'
        command = ["env", *map("=".join, variables.items()), "bash", "-c", script, "bash", *words]
        node = Server(folder, command=command, host=self.address(number))
        node.headers = {"api-key": SECRETS["api-key"]}
        return node


def check_loss_of_a_node(cluster):
    cluster[2].fill()
    assert len(cluster.replicas()) == 3 and cluster[1].send("GET", "/collections", headers={}).status == 401
    cluster.kill(1)
    shutil.rmtree(f"{cluster.folder}/node1/node")
    assert cluster[3].count() == 3
    cluster.start(1)
    assert cluster[1].count() == 3


def test_compose_starts_a_cluster(folder):
    words = "-f", DEPLOY / "compose.yaml", "config", "--format", "json"
    assert "GRAPE_API_KEY" in run("docker-compose", *words, GRAPE_TOKEN=TOKEN)
    rendered = run("docker-compose", *words, GRAPE_TOKEN=TOKEN, GRAPE_API_KEY=SECRETS["api-key"])
    services = json.loads(rendered)["services"]
    entry = json.loads(re.search("^ENTRYPOINT (.*)", (DEPLOY.parent / "Containerfile").read_text(), re.M)[1])

    def container(number):
        return entry + services[f"db{number}"]["command"], dict(services[f"db{number}"]["environment"])

    with RenderedCluster(folder, len(services), container, lambda _: {name: name[2:] for name in services}) as cluster:
        check_loss_of_a_node(cluster)


def test_helm_starts_a_cluster_that_grows(folder):
    values = pathlib.Path(folder, "values.yaml")
    values.write_text("{image: grape, secret: keys, nodes: 4, "
                      "settings: {cluster.zone: a b, cluster.max_log_kb: 2000000}}")
    assert "0 chart(s) failed" in run("helm", "lint", "--strict", DEPLOY / "helm", "-f", values)
    assert "secret: must name" in run("helm", "template", "db", DEPLOY / "helm", "--set", "image=grape")
    assert "founders: must" in run("helm", "template", "db", DEPLOY / "helm", "-f", values, "--set", "nodes=2")
    parts = {(each["kind"], each["metadata"]["name"]): each["spec"]
             for each in yaml.safe_load_all(run("helm", "template", "db", DEPLOY / "helm", "-f", values))}
    nodes = parts["StatefulSet", "db"]
    assert parts["Service", nodes["serviceName"]]["selector"] == nodes["template"]["metadata"]["labels"]
    (own,) = nodes["template"]["spec"]["containers"]

    def container(number):
        return own["command"] + own["args"], {
            each["name"]: each["value"] if "value" in each
            else SECRETS[each["valueFrom"]["secretKeyRef"]["key"]] if "secretKeyRef" in each["valueFrom"]
            else f"db-{number - 1}" for each in own["env"]}

    def hosts(number):
        return {"$POD_NAME.db-nodes": number, "db:6335": 2} | {f"db-{each}.db-nodes": each + 1 for each in range(3)}

    with RenderedCluster(folder, nodes["replicas"], container, hosts) as cluster:
        wait_until(lambda: all(each.send("GET", own["readinessProbe"]["httpGet"]["path"], headers={}).status == 200
                               for each in cluster.nodes.values()))
        assert [each["zone"] for each in cluster[4].send("GET", "/cluster").result["peers"].values()] == ["a b"] * 4
        check_loss_of_a_node(cluster)


class Prometheus:
    """Runs the configuration of docs/alerts.md. Its alerts fire without their delays."""

    def __init__(self, folder):
        self.folder = pathlib.Path(folder, "prometheus")
        self.folder.mkdir()
        config = yaml.safe_load(re.search("```yaml\n(.*?)```", PAGE, re.S)[1])
        config["global"] = {"scrape_interval": "1s", "evaluation_interval": "1s"}
        del config["scrape_configs"][0]["static_configs"]
        config["scrape_configs"][0]["file_sd_configs"] = [{"files": ["targets.json"], "refresh_interval": "1s"}]
        rules = {"groups": [group | {"rules": [rule | {"for": "0s"} for rule in group["rules"]]}
                            for group in RULES["groups"]]}
        files = {"config.yaml": yaml.dump(config), "alerts.yaml": yaml.dump(rules), "read.key": "reader"}
        for name, text in files.items():
            (self.folder / name).write_text(text)
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.address = f"127.0.0.1:{free.getsockname()[1]}"
        self.process = subprocess.Popen([TOOLS / "prometheus", "--config.file=config.yaml", "--log.level=error",
                                         f"--web.listen-address={self.address}"], cwd=self.folder)

    def watch(self, *servers):
        targets = [{"targets": [f"{each.host}:{each.port}"], "labels": {"instance": each.folder}} for each in servers]
        (self.folder / "targets.json").write_text(json.dumps(targets))

    def query(self, text):
        url = f"http://{self.address}/api/v1/query?" + urllib.parse.urlencode({"query": text})
        assert self.process.poll() is None
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with contextlib.suppress(OSError), opener.open(url) as reply:
            return json.load(reply)["data"]["result"]
        return []

    def firing(self):
        return {each["metric"]["alertname"].removeprefix("Grape") for each in self.query('ALERTS{alertstate="firing"}')}

    def wait_for(self, *alerts):
        wait_until(lambda: self.firing() >= set(alerts), 60)


KEYS = {"service__api_key": "full", "service__read_only_api_key": "reader"}


@pytest.fixture
def prometheus(folder):
    started = Prometheus(folder)
    yield started
    started.process.kill()
    started.process.wait()


def test_the_page_explains_each_alert_and_a_test_causes_it():
    tests = pathlib.Path(__file__).read_text()
    names = [rule["alert"] for group in RULES["groups"] for rule in group["rules"]]
    assert re.findall(r"^\| `(\w+)`", PAGE, re.M) == names
    assert all(re.search(rf'wait_for\(.*"{name.removeprefix("Grape")}"', tests) for name in names)


def test_a_healthy_cluster_has_no_alert_and_each_fault_has_one(folder, prometheus):
    with Cluster(folder, **KEYS) as cluster:
        prometheus.watch(*cluster.nodes.values())
        cluster[1].fill()
        prometheus.wait_for("NoRecentBackup")
        assert cluster[1].send("POST", "/snapshots").result
        wait_until(lambda: not prometheus.firing())
        for panel in json.loads((DEPLOY / "grafana.json").read_text())["panels"]:
            text = panel["targets"][0]["expr"].replace("$job", "grape").replace("$__rate_interval", "1m")
            wait_until(lambda text=text: prometheus.query(text), 20)
        number, _, directory = stop_a_follower(cluster)
        prometheus.wait_for("ServerDown", "NodeSilent")
        delete_three_points(directory)
        cluster.start(number)
        prometheus.watch(*cluster.nodes.values())
        prometheus.wait_for("ReplicasDiffer")
        cluster.create("many", replication_factor=4)
        prometheus.wait_for("TooFewReplicas")
        cluster.create("single", shard_number=3, replication_factor=1)
        cluster.kill(3)
        prometheus.wait_for("ShardWithoutLeader")
        assert "RequestsFail" not in prometheus.firing()
        while "RequestsFail" not in prometheus.firing():
            cluster[1].send("PUT", "/collections/single/points?timeout=1",
                            {"points": [{"id": each, "vector": [1, 1]} for each in range(20)]})
        prometheus.wait_for("RequestsFail")


@pytest.mark.mounts
def test_a_full_disk_has_its_alerts(folder, prometheus):
    os.mkdir(disk := f"{folder}/node3")
    mount(disk, "size=4g")
    with Cluster(folder, **KEYS) as cluster:
        prometheus.watch(*cluster.nodes.values())
        cluster[1].fill()
        wait_until(lambda: os.path.exists(f"{disk}/db/ballast"))
        leave_free(disk, 100 << 20)
        prometheus.wait_for("DiskLow", "ShardStalled")
        assert "ReplicaLags" not in prometheus.firing()
        for each in range(1100):
            assert cluster[1].send("PUT", "/collections/c/points", {"points": [{"id": each, "vector": [1, 1]}]}).result
        prometheus.wait_for("ReplicaLags")


def test_a_server_that_cannot_write_has_its_alert(folder, prometheus):
    with Server(folder, **KEYS) as server:
        prometheus.watch(server)
        server.fill()
        shutil.rmtree(f"{folder}/db")
        point = {"id": 1, "vector": [1, 1]}
        wait_until(lambda: server.send("PUT", "/collections/c/points", {"points": [point]}).status != 200)
        prometheus.wait_for("NotWritable")
        server.process.kill()
        server.process.wait()


def test_an_archive_that_fails_has_its_alert(folder, prometheus):
    with Server(folder, "--archive", f"{folder}/archive", **KEYS) as server:
        prometheus.watch(server)
        shutil.move(f"{folder}/archive", f"{folder}/elsewhere")
        server.fill()
        prometheus.wait_for("ArchiveLags")
