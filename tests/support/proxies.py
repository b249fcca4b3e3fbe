"""The reverse proxies of deploy/, on ports of this machine."""
from support.world import ROOT


def production_nginx(folder, plain_port, secure_port, *replacements):
    """The command that runs deploy/production/nginx.conf. `folder` has the certificate, and gets access.log.
    `replacements` are further (old, new) texts."""
    text = (ROOT / "deploy/production/nginx.conf").read_text()
    temporary = "".join(
        f"{kind}_temp_path {folder}/{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
    )
    for old, new in (
        ("/var/run", folder),
        ("/var/log/nginx", folder),
        ("/etc/nginx/certificates", folder),
        ("listen 80", f"listen 127.0.0.1:{plain_port}"),
        ("listen 443", f"listen 127.0.0.1:{secure_port}"),
        ("server_tokens off;", temporary),
        *replacements,
    ):
        assert old in text, old
        text = text.replace(old, str(new))
    (folder / "proxy.conf").write_text(text)
    return ["/usr/sbin/nginx", "-e", "stderr", "-g", "daemon off;", "-c", folder / "proxy.conf"]
