package io.tidemark.mapping;

import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.Endpoint;
import io.tidemark.model.PendingSetting;
import io.tidemark.model.StopObstacle;
import io.tidemark.wire.v1.AlterBrokerConfigsRequest;
import io.tidemark.wire.v1.AlterBrokerRequest;
import io.tidemark.wire.v1.BrokerDescription;
import io.tidemark.wire.v1.BrokerNode;
import io.tidemark.wire.v1.BrokersResponse;
import io.tidemark.wire.v1.CheckStopResponse;
import io.tidemark.wire.v1.DescribeConfigsResponse;
import io.tidemark.wire.v1.Obstacle;
import io.tidemark.wire.v1.PendingRestart;
import io.tidemark.wire.v1.Setting;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The admin calls about brokers, between values and messages. Malformed messages raise {@link IllegalArgumentException}. */
public final class BrokersMapper {
    private BrokersMapper() {}

    /** The request for an action. */
    public static AlterBrokerRequest.Builder toWire(int brokerId, BrokerAction action) {
        return AlterBrokerRequest.newBuilder()
                .setBrokerId(brokerId)
                .setAction(AlterBrokerRequest.Action.valueOf("ACTION_" + action));
    }

    /** The action of a request, which has to name a broker. */
    public static BrokerAction action(AlterBrokerRequest request) {
        AlterBrokerRequest.Action action = request.getAction();
        if (!request.hasBrokerId()
                || action == AlterBrokerRequest.Action.ACTION_UNSPECIFIED
                || action == AlterBrokerRequest.Action.UNRECOGNIZED) {
            throw new IllegalArgumentException("a broker id and a known action are required");
        }
        return AdminMapper.constant(BrokerAction.class, action);
    }

    /** The response that describes these brokers. */
    public static BrokersResponse brokersToWire(List<BrokerStatus> brokers) {
        BrokersResponse.Builder response = BrokersResponse.newBuilder();
        for (BrokerStatus broker : brokers) {
            BrokerDescription.Builder wire = response.addBrokersBuilder()
                    .setState(BrokerDescription.State.valueOf("STATE_" + broker.state()))
                    .setBrokerEpoch(broker.brokerEpoch())
                    .setProcessNonce(broker.processNonce())
                    .setReplicas(broker.replicas())
                    .setUnresponsive(broker.unresponsive())
                    .setSlow(broker.slow())
                    .setExcluded(broker.excluded())
                    .setEmptied(broker.emptied())
                    .setOutOfSync(broker.outOfSync())
                    .setLeaders(broker.leaders());
            wire.getNodeBuilder()
                    .setId(broker.id())
                    .setRack(broker.rack())
                    .setDrained(broker.drained())
                    .getClientBuilder()
                    .setHost(broker.client().host())
                    .setPort(broker.client().port());
            broker.pinned().forEach(partition -> wire.addPinned(AdminMapper.toWire(partition)));
        }
        return response.build();
    }

    /** The brokers of a response. */
    public static List<BrokerStatus> brokers(BrokersResponse response) {
        return response.getBrokersList().stream().map(BrokersMapper::broker).toList();
    }

    /** The response that names these obstacles. */
    public static CheckStopResponse obstaclesToWire(List<StopObstacle> obstacles) {
        CheckStopResponse.Builder response = CheckStopResponse.newBuilder();
        obstacles.forEach(each -> response.addObstaclesBuilder()
                .setKind(Obstacle.Kind.valueOf("KIND_" + each.kind()))
                .setSubject(each.subject())
                .setText(each.text()));
        return response.build();
    }

    /** The obstacles of a response. */
    public static List<StopObstacle> obstacles(CheckStopResponse response) {
        return response.getObstaclesList().stream()
                .map(each -> new StopObstacle(
                        NewerConstants.constant(each.getKind(), StopObstacle.Kind.BROKER_RECOVERING),
                        each.getSubject(),
                        each.getText()))
                .toList();
    }

    /** The request for a change of overrides. */
    public static AlterBrokerConfigsRequest.Builder changeToWire(ConfigChange change) {
        AlterBrokerConfigsRequest.Builder request =
                AlterBrokerConfigsRequest.newBuilder().putAllSet(change.set()).addAllUnset(change.unset());
        return change.brokerId() == BrokerPolicy.CLUSTER ? request : request.setBrokerId(change.brokerId());
    }

    /** The change of a request. */
    public static ConfigChange change(AlterBrokerConfigsRequest request) {
        if (request.getBrokerId() < 0) {
            throw new IllegalArgumentException("a broker id must not be negative");
        }
        return new ConfigChange(
                request.hasBrokerId() ? request.getBrokerId() : BrokerPolicy.CLUSTER,
                new TreeMap<>(request.getSetMap()),
                new TreeSet<>(request.getUnsetList()));
    }

    /** The response that describes these settings. */
    public static DescribeConfigsResponse entriesToWire(List<ConfigEntry> entries) {
        DescribeConfigsResponse.Builder response = DescribeConfigsResponse.newBuilder();
        for (ConfigEntry entry : entries) {
            Setting.Builder wire = response.addSettingsBuilder()
                    .setKey(entry.key())
                    .setScope(Setting.Source.valueOf("SOURCE_" + entry.scope()))
                    .setDoc(entry.doc());
            entry.values()
                    .forEach((source, text) -> wire.addValuesBuilder()
                            .setSource(Setting.Source.valueOf("SOURCE_" + source))
                            .setText(text));
        }
        return response.build();
    }

    /** The settings of a response. */
    public static List<ConfigEntry> entries(DescribeConfigsResponse response) {
        return response.getSettingsList().stream().map(BrokersMapper::entry).toList();
    }

    /** The response that says what waits for a restart. */
    public static DescribeConfigsResponse pendingToWire(List<PendingSetting> settings) {
        PendingRestart.Builder all = PendingRestart.newBuilder();
        for (PendingSetting setting : settings) {
            PendingRestart.Change.Builder wire = all.addChangesBuilder().setKey(setting.key());
            setting.running().ifPresent(wire::setRunning);
            setting.pending().ifPresent(wire::setPending);
        }
        return DescribeConfigsResponse.newBuilder().setPendingRestart(all).build();
    }

    /** What waits for a restart. An older broker overlooks the question, which must not pass for "nothing". */
    public static List<PendingSetting> pending(DescribeConfigsResponse response) {
        if (!response.hasPendingRestart()) {
            throw new IllegalArgumentException("its version cannot report pending changes of its configuration file");
        }
        return response.getPendingRestart().getChangesList().stream()
                .map(wire -> new PendingSetting(
                        wire.getKey(),
                        wire.hasRunning() ? Optional.of(wire.getRunning()) : Optional.empty(),
                        wire.hasPending() ? Optional.of(wire.getPending()) : Optional.empty()))
                .toList();
    }

    private static ConfigEntry entry(Setting wire) {
        SortedMap<ConfigEntry.Source, String> values = new TreeMap<>();
        wire.getValuesList()
                .forEach(value ->
                        values.put(AdminMapper.constant(ConfigEntry.Source.class, value.getSource()), value.getText()));
        return new ConfigEntry(
                wire.getKey(), AdminMapper.constant(ConfigEntry.Source.class, wire.getScope()), values, wire.getDoc());
    }

    private static BrokerStatus broker(BrokerDescription wire) {
        BrokerNode node = wire.getNode();
        return new BrokerStatus(
                node.getId(),
                NewerConstants.constant(wire.getState(), BrokerStatus.State.UNREGISTERED),
                node.getDrained(),
                new Endpoint(node.getClient().getHost(), node.getClient().getPort()),
                node.getRack(),
                wire.getBrokerEpoch(),
                wire.getProcessNonce(),
                wire.getReplicas(),
                wire.getOutOfSync(),
                wire.getLeaders(),
                wire.getPinnedList().stream().map(AdminMapper::fromWire).toList(),
                wire.getUnresponsive(),
                wire.getSlow(),
                wire.getExcluded(),
                wire.getEmptied());
    }
}
