package io.dotkv.telemetry.activity;

import io.dotkv.proto.node.v1.GetActivityRequest;
import io.dotkv.proto.node.v1.GetActivityResponse;
import java.util.concurrent.CompletionStage;

/** The questions that a process puts to all members. */
public record Surveys(ActivitySurvey activity, HealthSurvey health, HomeSurvey homes, DatabaseSurvey databases) {
    public CompletionStage<GetActivityResponse> answer(GetActivityRequest request) {
        return request.getLocal() && request.getOnlyDatabases() ? databases.answer() : activity.answer(request);
    }
}
