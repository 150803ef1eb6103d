# Builds the image from the release archive. In its unpacked folder:
#   docker build -t coordinator -f deploy/container/Dockerfile .
# The build creates the same image without Docker: mvn package -Pimage. Keep coordinator-image/pom.xml alike.
ARG BASE=eclipse-temurin:25-jre-noble
FROM $BASE

COPY . /opt/coordinator
COPY deploy/container/coordinator.yaml /etc/coordinator/coordinator.yaml
# A new volume gets these permissions.
RUN install -d -m 0777 /var/lib/coordinator
# COPY keeps the permissions with which the archive was unpacked.
RUN chmod -R a+rX /opt/coordinator /etc/coordinator
# Class data sharing archives, which shorten the start. Both commands also work without them.
RUN COORDCTL_ARCHIVE=make /opt/coordinator/bin/coordctl; COORDINATOR_ARCHIVE=make /opt/coordinator/bin/coordinator-server || true
RUN command -v curl >/dev/null || { echo "The base image has no curl, which the health checks need." >&2; exit 1; }

ENV PATH=/opt/coordinator/bin:/opt/java/openjdk/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    HOME=/tmp \
    COORDINATOR_NODE_DATA_DIR=/var/lib/coordinator \
    COORDCTL_ENDPOINTS=unix:/tmp/api.sock
USER 10001:10001
VOLUME /var/lib/coordinator
EXPOSE 7400 7401 7402
ENTRYPOINT ["bash", "-p", "/opt/coordinator/deploy/container/entrypoint.sh"]
