<configuration>
  <!-- The tests of the storage layer, which are on the class path, have a file of this name too. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <root level="OFF"/>
</configuration>
