package io.dotkv.telemetry.activity;

/** The questions that a process puts to all members. */
public record Surveys(ActivitySurvey activity, HealthSurvey health, HomeSurvey homes) {}
