image:
  repository: quorate
  tag: latest
