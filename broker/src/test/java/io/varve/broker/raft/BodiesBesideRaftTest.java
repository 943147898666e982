// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static io.varve.broker.raft.ThreePeers.BODY_BYTES;
import static io.varve.broker.raft.ThreePeers.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.security.PeerCertificates;
import io.varve.broker.security.TestCertificates;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three peers on loopback ports, with connections for bodies that work, lose, damage or refuse
/// them. Whatever happens there, each peer applies the same frames, and has the body of each before
/// it applies it.
@Order(1)
class BodiesBesideRaftTest {
    private ThreePeers peers;

    @BeforeEach
    void create(@TempDir Path directory) {
        peers = new ThreePeers(directory);
    }

    @AfterEach
    void stop() throws IOException {
        peers.close();
    }

    @Test
    void largeBodiesGoBesideRaftAndSmallOnesInIt() throws Exception {
        peers.startThree();
        int leader = peers.leader();
        peers.awaitConnections(leader);

        int before = peers.sent.get();
        peers.submit(leader, FollowerBodies.BYTES_MIN - 1);
        assertThat(peers.sent.get()).isEqualTo(before);
        peers.submit(leader, FollowerBodies.BYTES_MIN);
        peers.assertAllHaveTheSame();
        assertThat(peers.sent.get()).isEqualTo(before + 2);
    }

    @Test
    void overTlsTheyGoBesideRaftToo(@TempDir Path folder) throws Exception {
        peers.tls =
                new PeerTls(PeerCertificates.read(new TestCertificates(folder).ofPeer("broker")));
        peers.startThree();
        int leader = peers.leader();
        peers.awaitConnections(leader);

        int before = peers.sent.get();
        peers.submit(leader, BODY_BYTES);
        peers.assertAllHaveTheSame();
        assertThat(peers.sent.get()).isEqualTo(before + 2);
    }

    @Test
    void aBodyIsSummedOnceForAllFollowers() {
        ByteString body = ByteString.copyFrom(new byte[BODY_BYTES]);
        try (BodySender sender = new BodySender(null)) {
            BodyMarker first = sender.markerOf(new BodyPlace(GROUP, 1, 7), body);

            assertThat(sender.markerOf(new BodyPlace(GROUP, 1, 7), body)).isSameAs(first);
            assertThat(sender.markerOf(new BodyPlace(GROUP, 2, 7), body)).isNotSameAs(first);
            for (int index = 8; index < 80; index++) {
                var _ = sender.markerOf(new BodyPlace(GROUP, 1, index), body);
            }
            assertThat(sender.markerOf(new BodyPlace(GROUP, 1, 7), body)).isNotSameAs(first);
        }
    }

    @Test
    void aBodyThatDoesNotComeIsSentAgainInTheMessage() throws Exception {
        peers.road = (nth, body) -> nth % 5 == 4 ? Optional.empty() : Optional.of(body);
        peers.startThree();
        int leader = peers.leader();
        peers.awaitConnections(leader);

        for (int i = 0; i < 8; i++) {
            peers.submit(leader, BODY_BYTES);
        }
        peers.assertAllHaveTheSame();
        assertThat(peers.sent.get()).isGreaterThanOrEqualTo(5);
    }

    @Test
    void aDamagedBodyIsRefusedAndSentAgain() throws Exception {
        peers.road =
                (nth, body) -> {
                    byte[] bytes = body.toByteArray();
                    bytes[bytes.length / 2] ^= 1;
                    return Optional.of(ByteString.copyFrom(bytes));
                };
        peers.startThree();
        int leader = peers.leader();
        peers.awaitConnections(leader);

        peers.submit(leader, BODY_BYTES);
        peers.assertAllHaveTheSame();
    }

    @Test
    void aFollowerThatWasAwayGetsWhatItMissed() throws Exception {
        peers.startThree();
        int leader = peers.leader();
        int away = (leader + 1) % 3;
        peers.awaitConnections(leader);
        peers.nodes.get(away).close();
        for (int i = 0; i < 40; i++) {
            peers.submit(leader, BODY_BYTES);
        }

        peers.start(away, peers.members.get(away).port());
        peers.open(away);
        peers.assertAllHaveTheSame();
        peers.submit(peers.leader(), BODY_BYTES);
        peers.assertAllHaveTheSame();
    }

    @Test
    void leadersMayChangeWhileBodiesAreUnderWay() throws Exception {
        peers.startThree();
        peers.awaitConnections(peers.leader());
        for (int change = 0; change < 3; change++) {
            int leader = peers.leader();
            for (int i = 0; i < 20; i++) {
                var _ =
                        peers.groups
                                .get(leader)
                                .submit(
                                        ByteBuffer.allocate(8),
                                        peers.body(BODY_BYTES),
                                        new ThreePeers.Handed());
            }
            int next = (leader + 1) % 3;
            var _ =
                    peers.groups
                            .get(leader)
                            .transferTo(peers.members.get(next).name(), Duration.ofSeconds(5))
                            .exceptionally(_ -> null)
                            .get(20, TimeUnit.SECONDS);
        }
        peers.submit(peers.leader(), BODY_BYTES);
        peers.assertAllHaveTheSame();
    }
}
