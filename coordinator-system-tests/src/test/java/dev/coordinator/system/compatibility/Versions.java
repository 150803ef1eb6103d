package dev.coordinator.system.compatibility;

/** What else an application's POM says about the libraries that the client uses. */
enum Versions {
    UNMANAGED("", ""),
    SPRING_BOOT_3(springBoot(BuildFiles.property("spring-boot-3.version")), ""),
    SPRING_BOOT_4_0(springBoot("4.0.10"), ""),
    SPRING_BOOT_4(springBoot(BuildFiles.property("spring-boot-4.version")), ""),
    QUARKUS_3(bom("io.quarkus:quarkus-bom:3.27.0"), ""),
    MICRONAUT_4(bom("io.micronaut.platform:micronaut-platform:4.9.4"), ""),
    NETTY_4_1(bom("io.netty:netty-bom:4.1.141.Final"), ""),
    NETTY_4_2(bom("io.netty:netty-bom:4.2.22.Final"), ""),
    GRPC_1_75(bom("io.grpc:grpc-bom:1.75.0"), ""),
    GRPC_1_86(bom("io.grpc:grpc-bom:1.86.0"), ""),
    PROTOBUF_3(protobuf("3.25.9"), ""),
    /** Generated code refuses even the previous minor release. */
    PROTOBUF_4_36(protobuf("4.36.2"), ""),
    /** An application that overrides the Protocol Buffers of Spring Boot, as the manual tells it to. */
    SPRING_BOOT_4_AND_OUR_PROTOBUF(protobuf(BuildFiles.property("protobuf.version")) + SPRING_BOOT_4.managed, ""),
    SPRING_BOOT_3_ACTUATOR(
            SPRING_BOOT_3.managed, dependency("org.springframework.boot:spring-boot-starter-actuator", "")),
    SPRING_BOOT_4_ACTUATOR(SPRING_BOOT_4.managed, SPRING_BOOT_3_ACTUATOR.dependencies),

    // Without a BOM, Maven mixes the application's versions of some modules with the client's versions of the others.
    /** Modules of Netty 4.1 and 4.2 don't work together. */
    OWN_NETTY_4_1("", dependency("io.netty:netty-handler:4.1.141.Final", "")),
    OWN_NETTY_4_2("", dependency("io.netty:netty-handler:4.2.22.Final", "")),
    OWN_NETTY_4_2_HTTP("", dependency("io.netty:netty-codec-http:4.2.22.Final", "")),
    OWN_GRPC_1_82("", dependency("io.grpc:grpc-netty:1.82.4", "")),
    OWN_GRPC_1_86("", dependency("io.grpc:grpc-netty:1.86.0", "")),
    OWN_GRPC_1_82_SERVICES("", dependency("io.grpc:grpc-services:1.82.4", "")),
    OWN_GRPC_1_86_SERVICES("", dependency("io.grpc:grpc-services:1.86.0", "")),
    OWN_GRPC_1_86_STUBS(
            "", dependency("io.grpc:grpc-stub:1.86.0", "") + dependency("io.grpc:grpc-protobuf:1.86.0", "")),
    OWN_GRPC_1_86_SHADED("", dependency("io.grpc:grpc-netty-shaded:1.86.0", "")),

    /** For the programs with a broker. */
    SPRING_BOOT_4_BROKERS(
            SPRING_BOOT_4.managed,
            dependency("org.springframework.boot:spring-boot-starter-activemq", "")
                    + dependency("org.apache.activemq:activemq-broker", "")
                    + dependency("org.springframework.boot:spring-boot-starter-kafka", "")
                    + dependency("org.springframework.kafka:spring-kafka-test", ""));

    /** Elements for {@code dependencyManagement}. */
    final String managed;

    /** Elements for {@code dependencies}. */
    final String dependencies;

    Versions(String managed, String dependencies) {
        this.managed = managed;
        this.dependencies = dependencies;
    }

    private static String springBoot(String version) {
        return bom("org.springframework.boot:spring-boot-dependencies:" + version);
    }

    private static String protobuf(String version) {
        return bom("com.google.protobuf:protobuf-bom:" + version);
    }

    private static String bom(String coordinates) {
        return dependency(coordinates, "<type>pom</type><scope>import</scope>");
    }

    /** @param coordinates {@code group:artifact:version}, or without the version if that is managed */
    static String dependency(String coordinates, String more) {
        String[] parts = coordinates.split(":", -1);
        return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId>%s%s</dependency>"
                .formatted(parts[0], parts[1], parts.length > 2 ? "<version>" + parts[2] + "</version>" : "", more);
    }
}
