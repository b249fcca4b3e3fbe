"""A simulated S3 server with the bucket `backups`, for backups that leave their machine."""
import contextlib
import ipaddress
import subprocess
import types

from support.external_commands import make_certificate, require_docker, run
from support.world import free_port


@contextlib.contextmanager
def s3_server(folder):
    """An S3 server that containers can reach."""
    require_docker()
    # An engine that has just been installed reports no gateway, so we take the subnet's first address.
    subnet = run("docker", "network", "inspect", "-f", "{{(index .IPAM.Config 0).Subnet}}", "bridge")
    address = str(ipaddress.ip_network(subnet)[1])
    port = free_port()
    make_certificate("s3.test", folder / "key.pem", folder / "s3.pem")
    run("npm", "install", "--prefix", folder / "npm", "--no-audit", "--no-fund", "s3rver@3.7.1")
    command = (
        f"npm/node_modules/.bin/s3rver --directory s3 --address {address} --port {port} --key key.pem --cert s3.pem"
        " --no-vhost-buckets --configure-bucket backups --silent"
    )
    with subprocess.Popen(command.split(), cwd=folder) as server:
        try:
            yield types.SimpleNamespace(address=address, port=port, certificate=folder / "s3.pem")
        finally:
            server.kill()
