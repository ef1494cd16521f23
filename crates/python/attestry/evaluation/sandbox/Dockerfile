# The default agent's workplace. It runs without a network, so everything that it needs is installed here.
FROM python:3.11-slim-bookworm
COPY packages.txt requirements.txt /opt/
RUN apt-get update \
    && xargs -a /opt/packages.txt apt-get install --yes --no-install-recommends \
    && rm -rf /var/lib/apt/lists/* \
    && pip install --no-cache-dir --requirement /opt/requirements.txt
WORKDIR /workspace
