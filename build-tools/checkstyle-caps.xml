<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- How large a thing may grow, main and test alike. There is no suppression list: what is too large is split. -->
<module name="Checker">
  <module name="FileLength">
    <property name="max" value="800"/>
    <property name="fileExtensions" value="java"/>
  </module>
  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="50"/>
    </module>
    <module name="ParameterNumber">
      <property name="max" value="6"/>
      <!-- Constructors are exempt: a limit there only moves the parameters into records that are used once. -->
      <property name="tokens" value="METHOD_DEF"/>
    </module>
    <!-- Depth counts the levels inside the first: three levels in all. -->
    <module name="NestedIfDepth">
      <property name="max" value="2"/>
    </module>
    <module name="NestedForDepth">
      <property name="max" value="2"/>
    </module>
    <module name="NestedTryDepth">
      <property name="max" value="1"/>
    </module>
    <!-- A name says what the thing is. -->
    <module name="TypeName">
      <property name="format" value="^(?!\w*(Utils?|Helpers?|Impl|Commons?)$)[A-Z][A-Za-z0-9]*$"/>
    </module>
  </module>
</module>
