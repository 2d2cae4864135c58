package io.tidemark.server;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.resolvers.SelectedClassResolverFromClasspath;
import io.tidemark.coordination.broker.AclStore;
import io.tidemark.coordination.broker.ProducerIds;
import io.tidemark.coordination.controller.ControllerLoop;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupShard;
import io.tidemark.replication.LocalReplicas;
import io.tidemark.replication.ReplicaInventory;
import io.tidemark.replication.ReplicaManager;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.replication.deletion.DeleteRecordsHandler;
import io.tidemark.replication.fetch.FetchHandler;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.produce.ProduceHandler;
import io.tidemark.server.api.AclApi;
import io.tidemark.server.api.AdminRoute;
import io.tidemark.server.api.ControllerPort;
import io.tidemark.server.api.DeleteRecordsPort;
import io.tidemark.server.api.EpochEndsPort;
import io.tidemark.server.api.FetchPort;
import io.tidemark.server.api.FileComparisons;
import io.tidemark.server.api.LeaderRoute;
import io.tidemark.server.api.LocalController;
import io.tidemark.server.api.LocalLeader;
import io.tidemark.server.api.OffsetsPort;
import io.tidemark.server.api.ProducePort;
import io.tidemark.server.api.ProducerIdSource;
import io.tidemark.server.api.PushTarget;
import io.tidemark.server.api.ReplicaFetchPort;
import io.tidemark.server.api.SharePeers;
import io.tidemark.server.api.StrayCalls;
import io.tidemark.server.api.TimeOffsetsPort;
import io.tidemark.server.api.TimeSearches;
import io.tidemark.server.grpc.control.BrokerCommandService;
import io.tidemark.server.grpc.control.ControllerService;
import io.tidemark.server.grpc.control.LeaderService;
import io.tidemark.server.grpc.data.ReplicaFetchService;
import io.tidemark.server.grpc.plain.PublishPort;
import io.tidemark.server.grpc.plain.QueuePort;
import io.tidemark.server.grpc.plain.SubscribePort;
import io.tidemark.server.lag.ClusterLags;
import io.tidemark.server.lag.LagRoute;
import io.tidemark.server.lag.LeaderLags;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.txn.TxnService;
import io.tidemark.txn.TxnCoordinator;
import org.junit.jupiter.api.Test;

/** No transport can get around {@code server.api}, and so around the ACLs. */
final class RequestLayerTest {
    private static final JavaClasses MAIN = ArchConfiguration.withThreadLocalScope(RequestLayerTest::importMain);
    private static final DescribedPredicate<JavaClass> TRANSPORTS =
            resideInAnyPackage("io.tidemark.server.grpc..", "io.tidemark.server.kafka..");

    @Test
    void shouldKeepGrpcOutOfTheRequestLayer() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.tidemark.server.api..",
                        "io.tidemark.server.tier..",
                        "io.tidemark.server.share..",
                        "io.tidemark.server.mirror..",
                        "io.tidemark.server.autopilot..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.grpc..", "io.tidemark.server.grpc..", "io.tidemark.server.kafka..")
                .orShould()
                .dependOnClassesThat()
                .haveSimpleNameEndingWith("Grpc")
                .check(MAIN);
    }

    @Test
    void shouldLetTransportsReachHandlersOnlyThroughTheRequestLayer() {
        noClasses()
                .that(TRANSPORTS)
                .should()
                .dependOnClassesThat(belongToAnyOf(
                        ProduceHandler.class,
                        FetchHandler.class,
                        DeleteRecordsHandler.class,
                        ReplicationAssembly.class,
                        ReplicaManager.class,
                        ReplicaInventory.class,
                        LocalReplicas.class,
                        Partition.class,
                        ControllerLoop.class,
                        AclStore.class,
                        GroupCoordinator.class,
                        GroupShard.class,
                        MetadataCache.class,
                        ClusterView.class,
                        ProducePort.class,
                        ProducerIdSource.class,
                        FetchPort.class,
                        OffsetsPort.class,
                        TimeOffsetsPort.class,
                        TimeSearches.class,
                        EpochEndsPort.class,
                        DeleteRecordsPort.class,
                        AdminRoute.class,
                        LeaderRoute.class,
                        LagRoute.class,
                        ClusterLags.class,
                        ControllerPort.class,
                        StrayCalls.class,
                        FileComparisons.class,
                        AclApi.Store.class))
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(ProducerIds.class)
                .orShould()
                .dependOnClassesThat()
                .resideInAPackage("io.tidemark.server.peer..")
                .check(MAIN);
    }

    /** These services are bound on the listener for peers alone, which admits only brokers. */
    @Test
    void shouldLeaveWhatBrokersAskOfEachOtherToTheirOwnServices() {
        onlyTransportOf(LocalController.class, ControllerService.class);
        onlyTransportOf(LocalLeader.class, LeaderService.class);
        onlyTransportOf(LeaderLags.class, LeaderService.class);
        onlyTransportOf(SharePeers.class, LeaderService.class);
        onlyTransportOf(TxnService.class, LeaderService.class);
        onlyTransportOf(TxnCoordinator.class, LeaderService.class);
        onlyTransportOf(ReplicaFetchPort.class, ReplicaFetchService.class);
        onlyTransportOf(PushTarget.class, BrokerCommandService.class);
    }

    /** The plain API's ports act in this broker's name; its service and subscribers check the caller for each record. */
    @Test
    void shouldLeaveThePlainPortsToThePlainApi() {
        noClasses()
                .that(TRANSPORTS.and(not(resideInAnyPackage("io.tidemark.server.grpc.plain"))))
                .should()
                .dependOnClassesThat(belongToAnyOf(PublishPort.class, SubscribePort.class, QueuePort.class)
                        .or(resideInAnyPackage("io.tidemark.server.plain")))
                .check(MAIN);
    }

    /** Also reads the modules whose classes the rules name, to know what is nested in those. Libraries would only cost seconds. */
    private static JavaClasses importMain(ArchConfiguration configuration) {
        configuration.setClassResolver(SelectedClassResolverFromClasspath.class);
        configuration.setClassResolverArguments(
                "io.tidemark.replication", "io.tidemark.coordination", "io.tidemark.groups", "io.tidemark.txn");
        return new ClassFileImporter().importPath("target/classes");
    }

    private static void onlyTransportOf(Class<?> port, Class<?> service) {
        noClasses()
                .that(TRANSPORTS.and(not(belongToAnyOf(service))))
                .should()
                .dependOnClassesThat(belongToAnyOf(port))
                .check(MAIN);
    }
}
