"""The client in a cluster with regions, on scripted answers."""

import unittest

from test_scripted import Script

import dotkv
from dotkv._admin import AsyncAdmin
from dotkv._keys import AsyncKeys
from dotkv._proto import cluster as pb
from dotkv._proto import replication
from dotkv._transport.cluster import Cluster, Settings
from dotkv._transport.endpoint import parse

NAMES = ("eu1", "eu2", "us1", "us2")
COUNTS = [pb.RegionReplicas(region="us", replicas=2), pb.RegionReplicas(region="eu", replicas=0)]


def view_of(node, counts):
    members = [pb.Member(node=name, region=name[:2], addresses={"replication": f"{name}:1"}) for name in NAMES]
    return pb.GetClusterResponse(cluster_id="c", answered_by=node, layout_version=1, members=members, regions=counts)


class RegionsTest(unittest.IsolatedAsyncioTestCase):
    async def order(self, seeds, answering, counts=COUNTS):
        """The hosts that a call tries, after the last seed has answered. The layout prefers the last node."""
        endpoints = [parse(f"{seed}:1") for seed in seeds]
        cluster = Cluster(Settings(endpoints, None, discovers=True, max_in_flight=1))
        layout = pb.GetLayoutResponse(version=1, partitions=[{"nodes": NAMES[::-1]}])
        await cluster._learn(endpoints[-1], Script([view_of(answering, counts), layout]))
        tried = []
        while node := cluster.choose(b"key", tried):
            tried.append(node)
        return [node.endpoint.host for node in tried]

    async def test_nodes_of_other_regions_are_not_found(self) -> None:
        self.assertEqual(await self.order(["tunnel"], "eu1"), ["eu2", "eu1", "tunnel"])

    async def test_a_seed_of_another_region_comes_last_also_if_it_answers_first(self) -> None:
        self.assertEqual(await self.order(["eu1", "us2"], "us2"), ["eu2", "eu1", "us2"])

    async def test_the_regions_of_members_mean_nothing_until_the_cluster_has_regions(self) -> None:
        self.assertEqual(await self.order(["eu1"], "eu1", counts=[]), ["us2", "us1", "eu2", "eu1"])

    async def test_the_status_has_the_regions(self) -> None:
        status = await AsyncAdmin(Script([view_of("eu1", COUNTS)])).status()
        self.assertEqual(list(status.regions.items()), [("us", 2), ("eu", 0)])
        self.assertEqual([member.region for member in status.members], ["eu", "eu", "us", "us"])

    async def test_numbers_for_regions_are_sent_in_their_order(self) -> None:
        script = Script([pb.PlanLayoutResponse(), pb.PlanLayoutResponse(), pb.SetReplicasResponse(partitions=7)])
        admin = AsyncAdmin(script)
        await admin.plan(join="ap1", region="ap")
        await admin.plan(replicas={"us": 2, "eu": 0})
        self.assertEqual(await admin.set_replicas({"us": 2, "eu": 0}), 7)
        join, plan, change = script.requests
        self.assertEqual((join.join.region, list(plan.regions.regions), list(change.regions)), ("ap", COUNTS, COUNTS))

    async def test_a_client_leaves_the_level_to_the_cluster_unless_one_is_chosen(self) -> None:
        async with dotkv.AsyncDotKv("localhost:1") as db:
            usual = db._caller.consistency
        for level, sent in [(usual, [0, 0]), (dotkv.Consistency.EACH_QUORUM, [6, 0])]:
            script = Script([replication.PutResponse(), replication.GetResponse()])
            script.consistency = level
            keys = AsyncKeys(script, dotkv.BYTES, dotkv.BYTES)
            await keys.put(b"k", b"v")
            await keys.get(b"k")
            self.assertEqual([request.consistency for request in script.requests], sent)
