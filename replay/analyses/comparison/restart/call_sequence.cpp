#include "replay/analyses/comparison/restart/call_sequence.h"

#include "replay/debugger/chains/payload.h"

#include <set>

namespace stopline::compare {

namespace {

bool isTelling(const Operation& operation) {
    constexpr std::uint64_t kTellingBytes = 16;
    const auto isReal = [](const replay::ValueField& field) { return field.type >= trace::ValueType::Float; };
    return operation.bytes >= kTellingBytes ||
           (operation.bytes > 0 && std::ranges::any_of(replay::valueFieldsOf(operation.signature), isReal));
}

/// What a token stands for in one run.
struct CallForm {
    const CallSite* site;
    const trace::CommInfo* comm;
    Operation::Kind kind;
    int peer;
    std::uint64_t name;

    friend auto operator<=>(const CallForm&, const CallForm&) = default;
};
using CallForms = std::map<CallForm, std::uint32_t>;

/// The tokens are those of `forms`.
CallSequence readSequence(RunSource& run, RankId rank, CallForms& forms, const std::function<void()>& tick) {
    using Kind = Operation::Kind;
    CallSequence sequence{std::make_unique<OperationReader>(run, rank, QStringList()), {}};
    for (; sequence.reader->peek() != nullptr; tick()) {
        const Operation operation = sequence.reader->take();
        const Operation::Key& key = operation.key;
        if (operation.isStarted()) {
            SequencedCall& call = sequence.calls.emplace_back();
            call.token = forms
                             .try_emplace({operation.call.site, operation.comm, key.kind, key.peer, key.name},
                                          forms.size())
                             .first->second;
            call.serial = std::uint32_t(operation.serial);
            call.call = operation.call;
            call.comm = operation.comm;
            call.meeting = key.kind == Kind::Send ? Meeting{key.comm, rank.value(), key.peer, key.tag, 1}
                                                  : Meeting{key.comm};
            call.meeting.ordinal += key.kind == Kind::Collective ? 1 : 0;
            for (const Block& block : operation.blocks) {
                call.sent = call.sent * 31 + block.hash;
            }
            call.telling = isTelling(operation);
            call.blocksAll = operation.blocksAll;
        } else if (key.kind != Kind::Input) {
            SequencedCall& call = sequence.calls.at(operation.serial);
            call.received = operation.blocks.empty() ? Block() : operation.blocks.front();
            call.telling = call.telling || isTelling(operation);
            if (key.kind == Kind::Delivery) {
                call.meeting = {key.comm, key.peer, rank.value(), key.tag, 1};
            }
        }
    }
    std::map<Meeting, std::uint32_t> counts;
    for (SequencedCall& call : sequence.calls) {
        call.meeting.ordinal = call.meeting.ordinal == 0 ? 0 : ++counts[call.meeting];
    }
    return sequence;
}

/// A function of the program, and the kind and name of an operation.
using SiteGroup = std::tuple<std::string, Operation::Kind, std::uint64_t>;

SiteGroup groupOf(const CallForm& form) {
    const replay::SiteText& text = form.site->text;
    return {text.file.substr(text.file.rfind('/') + 1) + ' ' + text.function, form.kind, form.name};
}

/// Lines move between builds. Those that only one run has are paired in order, if a group has equally many.
std::map<std::pair<SiteGroup, int>, int> goodLinesOf(const CallForms& good, const CallForms& bad) {
    std::map<SiteGroup, std::pair<std::set<int>, std::set<int>>> lines;
    for (const auto& [form, token] : good) {
        lines[groupOf(form)].first.insert(form.site->text.line);
    }
    for (const auto& [form, token] : bad) {
        lines[groupOf(form)].second.insert(form.site->text.line);
    }
    std::map<std::pair<SiteGroup, int>, int> moved;
    for (const auto& [group, both] : lines) {
        std::vector<int> onlyGood;
        std::vector<int> onlyBad;
        std::ranges::set_difference(both.first, both.second, std::back_inserter(onlyGood));
        std::ranges::set_difference(both.second, both.first, std::back_inserter(onlyBad));
        for (std::size_t i = 0; i < onlyBad.size() && onlyBad.size() == onlyGood.size(); ++i) {
            moved[{group, onlyBad[i]}] = onlyGood[i];
        }
    }
    return moved;
}

} // namespace

SequencePair SequencePair::read(RunSource& good, RunSource& bad, RankId rank,
                                const std::function<void()>& tick) {
    CallForms goodForms;
    CallForms badForms;
    SequencePair pair{rank, readSequence(good, rank, goodForms, tick),
                      readSequence(bad, rank, badForms, tick)};
    std::map<std::tuple<SiteGroup, int, int, std::vector<std::int32_t>>, std::uint32_t> tokens;
    const auto unify = [&tokens](CallSequence& run, const CallForms& forms,
                                 const std::map<std::pair<SiteGroup, int>, int>& moved) {
        std::vector<std::uint32_t> common(forms.size());
        for (const auto& [form, token] : forms) {
            const auto line = moved.find({groupOf(form), form.site->text.line});
            common[token] =
                tokens
                    .try_emplace({groupOf(form), line != moved.end() ? line->second : form.site->text.line,
                                  form.peer, form.comm->members},
                                 tokens.size())
                    .first->second;
        }
        for (SequencedCall& call : run.calls) {
            call.token = common[call.token];
        }
    };
    unify(pair.good, goodForms, {});
    unify(pair.bad, badForms, goodLinesOf(goodForms, badForms));
    pair.tokens = tokens.size();
    return pair;
}

std::vector<std::size_t> SequencePair::tokenCounts(const CallSequence& run, std::size_t from) const {
    std::vector<std::size_t> counts(tokens);
    for (std::size_t i = from; i < run.calls.size(); ++i) {
        ++counts[run.calls[i].token];
    }
    return counts;
}

} // namespace stopline::compare
