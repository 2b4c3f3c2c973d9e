#include "replay/analyses/session/api/call_stack_reader.h"

#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/queries/seek_client.h"
#include "replay/protocol/search_requests.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

void readCallStack(Uses<RecordingApi, SearchApi, FindingApi> session, CallRef call,
                   const ResultHandler<CallStack>& handler) {
    if (const CallStack recorded = session.findings().factsOf(call).stack; !recorded.empty()) {
        handler(recorded);
        return;
    }
    const QString why =
        session.searches().hasSeeker(call.rank)
            ? session.searches().whyNotSearch()
            : u"the run had no checks, and the rank has no process; replay the job to a stop after this call"_s;
    if (!why.isEmpty()) {
        handler(Error{ErrorCode::Unavailable, why});
        return;
    }
    seek::CallStackRequest query;
    query.event = session.recording().timeline().call(call).begin.value();
    session.searches().askSeeker(call.rank, query, [session, call, handler](const seek::Answer& answer) {
        if (!answer.error.empty()) {
            handler(Error{ErrorCode::Unavailable, rankSentence(call.rank, answer.error)});
        } else {
            handler(session.findings().stackAt(call.rank, {answer.stack.begin(), answer.stack.end()}));
        }
    });
}

} // namespace stopline::replay
