<?xml version="1.0" encoding="UTF-8"?>
<mime-info xmlns="http://www.freedesktop.org/standards/shared-mime-info">
  <mime-type type="application/x-stopline-recording">
    <comment>Stopline recording</comment>
    <icon name="stopline"/>
    <magic><match type="string" offset="0" value="STLEC\r\x1a\n"/></magic>
    <glob pattern="*.stopline"/>
  </mime-type>
</mime-info>
