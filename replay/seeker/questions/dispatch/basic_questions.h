// The handlers of the requests that need no more than the mechanisms and the search for origins.
#pragma once

#include "replay/protocol/search_requests.h"
#include "replay/seeker/questions/dispatch/question_table.h"

namespace stopline::seek {

[[nodiscard]] Spot stepBack(const Asked& asked, const StepRequest& request);
[[nodiscard]] Spot findLastLine(const Asked& asked, const LastLineRequest& request);
[[nodiscard]] Evaluation evaluateInReplay(const Asked& asked, const EvaluateRequest& request);
[[nodiscard]] std::vector<PayloadPart> readCallData(const Asked& asked, const CallDataRequest& request);
[[nodiscard]] std::vector<Address> readCallStack(const Asked& asked, const CallStackRequest& request);
[[nodiscard]] Address translateAddress(const Asked& asked, const AddressRequest& request);
Done takeCheckpoint(const Asked& asked, const CheckpointRequest& request);

void followValue(const Asked& asked, OriginRequest request, Provenance& result);
void findNans(const Asked& asked, const NanRange& range, NanLinks& result);

} // namespace stopline::seek
