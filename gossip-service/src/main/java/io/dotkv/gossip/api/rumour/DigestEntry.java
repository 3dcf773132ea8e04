package io.dotkv.gossip.api.rumour;

/** A subject with the version that a node has of it. */
public record DigestEntry(String topic, String subject, Version version) {
    public DigestEntry {
        RumourLimits.checkSubject(topic, subject);
    }

    public static DigestEntry of(Rumour rumour) {
        return new DigestEntry(rumour.topic(), rumour.subject(), rumour.version());
    }

    public SubjectKey key() {
        return SubjectKey.of(topic, subject);
    }
}
