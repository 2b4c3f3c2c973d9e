#include "replay/analyses/session/api/call_stack_reader.h"

#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/protocol/search_requests.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

Task<CallStack> readCallStack(Uses<RecordingApi, SearchApi, FindingApi> session, CallRef call) {
    if (const CallStack recorded = session.findings().factsOf(call).stack; !recorded.empty()) {
        co_return recorded;
    }
    const QString why =
        session.searches().hasSeeker(call.rank)
            ? session.searches().whyNotSearch()
            : u"the run had no checks, and the rank has no process; replay the job to a stop after this call"_s;
    co_await failureIfAny(why);
    seek::CallStackRequest query;
    query.event = session.recording().timeline().call(call).begin.value();
    Task<seek::Answer> request = session.searches().askSeeker(call.rank, query);
    const seek::Answer answer = co_await request;
    if (!answer.error.empty()) {
        co_return failure(rankSentence(call.rank, answer.error));
    }
    const std::vector<seek::Address> stack = answer.resultOf<seek::CallStackRequest>();
    co_return session.findings().stackAt(call.rank, {stack.begin(), stack.end()});
}

} // namespace stopline::replay
