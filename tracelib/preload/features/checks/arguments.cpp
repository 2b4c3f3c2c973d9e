#include "tracelib/preload/features/checks/arguments.h"

#include "tracelib/preload/logs/data/transfer_walk.h"
#include "tracelib/preload/rank/mpi/fortran.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <cstdio>
#include <sys/auxv.h>

namespace stopline::preload {

namespace {

constexpr std::uint8_t kUserOperation = 1;
constexpr std::uint8_t kFirstPredefined = 2;
constexpr std::uint8_t kReplace = 14; ///< this one and those after it cannot reduce

constexpr std::size_t kOperationCount = 15;

#if defined(STOPLINE_DIALECT_MPICH) || defined(STOPLINE_DIALECT_ABI)
MPI_Op lookUpOperation(std::size_t index) {
    const MPI_Op all[kOperationCount] = {MPI_MAX,    MPI_MIN,    MPI_SUM,     MPI_PROD,  MPI_LAND,
                                         MPI_BAND,   MPI_LOR,    MPI_BOR,     MPI_LXOR,  MPI_BXOR,
                                         MPI_MINLOC, MPI_MAXLOC, MPI_REPLACE, MPI_NO_OP, MPI_OP_NULL};
    return all[index];
}
#else
constexpr const char* kOperations[kOperationCount] = {"max",    "min",    "sum",     "prod",  "land",
                                                      "band",   "lor",    "bor",     "lxor",  "bxor",
                                                      "minloc", "maxloc", "replace", "no_op", "null"};
MPI_Op lookUpOperation(std::size_t index) {
    char symbol[32];
    std::snprintf(symbol, sizeof symbol, "ompi_mpi_op_%s", kOperations[index]);
    return static_cast<MPI_Op>(findMpiData(symbol));
}
#endif
MPI_Op operations[kOperationCount];

class ArgumentCheck {
  public:
    ArgumentCheck(const CheckedCall& call, Reporter& reporter, HandleTable& handles)
        : m_call(call), m_reporter(reporter), m_handles(handles) {}

    bool run() {
        pointer(Role::Request, "request");
        pointer(Role::Flag, "flag");
        const Action action = m_call.spec->action;
        if (action == Action::Complete || action == Action::Start) {
            requestList();
        }
        windowMemory();
        // MPI_Abort and the constructors of intercommunicators accept or ignore a null communicator.
        const bool communicates = exchangesData(action) || m_call.has(Role::Source);
        if (communicates && m_call.has(Role::Comm) && !envelope()) {
            return false;
        }
        if (m_valid && exchangesData(action)) {
            operation();
        }
        if (m_valid && (exchangesData(action) || action == Action::Access)) {
            m_valid = forEachTransfer(m_call, [this](const Transfer& one) { transfer(one); }) && m_valid;
        }
        return m_valid;
    }

  private:
    void reject(const char* name, const char* value, const char* rule = "") {
        if (std::exchange(m_valid, false)) {
            m_reporter.report(RankProblem::InvalidArgument, m_call.mark, {}, "The argument %s of %s is %s%s.",
                              name, m_call.spec->name, value, rule);
        }
    }

    void reject(const char* name, Word value, const char* rule) {
        char text[24];
        std::snprintf(text, sizeof text, "%ld", value);
        reject(name, text, rule);
    }

    void pointer(Role role, const char* name) {
        if (m_call.has(role) && m_call.get(role) == 0) {
            reject(name, "a null pointer");
        }
    }

    void range(Role role, const char* name, const char* what, int last, std::initializer_list<int> special) {
        const int value = m_call.get<int>(role);
        if (m_call.has(role) && (value < 0 || value > last) && std::ranges::count(special, value) == 0) {
            char rule[80];
            std::snprintf(rule, sizeof rule, ", but %s are 0 to %d", what, last);
            reject(name, value, rule);
        }
    }

    void requestList() {
        if (const Word count = m_call.get(Role::Count); count < 0) {
            reject("count", count, ", which is negative");
        } else if (count > 0) {
            pointer(Role::Requests, "array_of_requests");
        }
    }

    void windowMemory() {
        const WindowAction action = m_call.spec->window;
        if (action < WindowAction::Create || action > WindowAction::Attach ||
            !m_call.has(Role::WindowBytes)) {
            return;
        }
        const Word bytes = m_call.get(Role::WindowBytes);
        const bool allocates = action == WindowAction::Allocate || action == WindowAction::AllocateShared;
        // A window that begins at MPI_BOTTOM has to reach the program's memory.
        const bool fromBottom = bytes > Word(getauxval(AT_PHDR));
        if (bytes < 0) {
            reject("size", bytes, ", which is negative");
        } else if (allocates) {
            pointer(Role::WindowBase, "baseptr");
        } else if (m_call.get(Role::WindowBase) == 0 && bytes > 0 && !fromBottom) {
            char rule[48];
            std::snprintf(rule, sizeof rule, ", but its size is %ld bytes", bytes);
            reject("base", "a null pointer", rule);
        }
        if (m_call.has(Role::WindowUnit) && m_call.get(Role::WindowUnit) <= 0) {
            reject("disp_unit", m_call.get(Role::WindowUnit), ", but must be positive");
        }
    }

    bool envelope() {
        const auto comm = m_call.get<MPI_Comm>(Role::Comm);
        int inter = 0;
        int peers = 0;
        if (!isSome(comm)) {
            reject("comm", keyOf(comm) == 0 ? "a null pointer" : "MPI_COMM_NULL");
        } else if (mpi.real.Comm_test_inter(comm, &inter) != MPI_SUCCESS ||
                   (inter != 0 ? mpi.real.Comm_remote_size : mpi.real.Comm_size)(comm, &peers) !=
                       MPI_SUCCESS) {
            reject("comm", "not a valid communicator");
        }
        const char* const ranks = "the ranks of its communicator";
        range(Role::Dest, "dest", ranks, peers - 1, {MPI_PROC_NULL});
        range(Role::Source, "source", ranks, peers - 1, {MPI_PROC_NULL, MPI_ANY_SOURCE});
        range(Role::Root, "root", ranks, peers - 1,
              {inter != 0 ? MPI_PROC_NULL : 0, inter != 0 ? MPI_ROOT : 0});
        const bool both = m_call.has(Role::Dest) && m_call.has(Role::Source);
        if (m_call.has(Role::Dest) && m_call.has(Role::SendBuffer)) {
            range(Role::SendTag, both ? "sendtag" : "tag", "valid tags", rank.tagUpperBound, {});
        }
        if (m_call.has(Role::Source)) {
            range(Role::RecvTag, both ? "recvtag" : "tag", "valid tags", rank.tagUpperBound, {MPI_ANY_TAG});
        }
        return m_valid;
    }

    void operation() {
        pointer(Role::Operation, "op");
        if (const std::uint8_t index = operationOf(m_call); index >= kReplace) {
            const std::string_view name = trace::operationNames()[index];
            char value[24];
            std::snprintf(value, sizeof value, "MPI_%.*s", int(name.size()), name.data());
            reject("op", value, ", which is not a reduction");
        }
    }

    void transfer(const Transfer& one) {
        const BufferRoles& roles = one.roles;
        const auto name = [&](Role send, Role receive, const char* shared, const char* sent,
                              const char* received) {
            if (m_call.spec->action == Action::Access) {
                switch (send) {
                case Role::SendType:
                    return "datatype";
                case Role::SendCount:
                    return "count";
                default:
                    return "origin_addr or result_addr";
                }
            }
            const bool oneWay = m_call.spec->action == Action::Message && m_call.has(Role::Count);
            if (oneWay || (m_call.has(send) && m_call.argument(send) == m_call.argument(receive))) {
                return shared;
            }
            return one.output() ? received : sent;
        };
        const char* const type = name(Role::SendType, Role::RecvType, "datatype", "sendtype", "recvtype");
        MPI_Aint start = 0;
        MPI_Aint span = 0;
        if (one.count < 0 && m_call.has(roles.counts)) {
            char element[32];
            std::snprintf(element, sizeof element, "%scounts[%d]", one.output() ? "recv" : "send", one.peer);
            reject(element, one.count, ", which is negative");
        } else if (one.count < 0) {
            reject(name(Role::SendCount, Role::RecvCount, "count", "sendcount", "recvcount"),
                   m_call.has(roles.count) ? m_call.get(roles.count) : one.count, ", which is negative");
        } else if (one.type == mpi.predefined.datatypeNull) {
            reject(type, "MPI_DATATYPE_NULL");
        } else if (const auto fault = m_handles.faultOf(HandleKind::Datatype, keyOf(one.type))) {
            if (std::exchange(m_valid, false)) {
                fault->report(m_reporter, m_call, type);
            }
        } else if (mpi.real.Type_get_true_extent(one.type, &start, &span) != MPI_SUCCESS) {
            reject(type, "not a valid datatype");
        } else if (m_call.get(roles.buffer) == 0 && start == 0 && one.offset == 0 &&
                   span > 0) { // otherwise it is MPI_BOTTOM
            reject(name(Role::SendBuffer, Role::RecvBuffer, "buf", "sendbuf", "recvbuf"), "a null pointer");
        }
    }

    const CheckedCall& m_call;
    Reporter& m_reporter;
    HandleTable& m_handles;
    bool m_valid = true;
};

} // namespace

bool checkArguments(const CheckedCall& call, Reporter& reporter, HandleTable& handles) {
    return ArgumentCheck(call, reporter, handles).run();
}

void checkArrays(const CheckedCall& call, PlaceLog& places) {
    using trace::PlaceUse;
    // A Fortran layer may pass converted copies to C.
    const auto original = [&call](Role role) {
        return call.fortran ? machine::notedArgument(call.argument(role)) : call.get(role);
    };
    const Word count = call.get(Role::Count);
    for (const Role role : {Role::Status, Role::Statuses}) {
        if (call.has(role) && (call.fortran || !isIgnored(fromWord<MPI_Status*>(call.programStatus)))) {
            places.checkArray(call, PlaceUse::Statuses, call.fortran ? original(role) : call.programStatus,
                              (role == Role::Status ? 1 : count) * Word{sizeof(MPI_Status)});
        }
    }
    if (call.has(Role::Requests)) {
        places.checkArray(call, PlaceUse::Requests, original(Role::Requests),
                          count * Word(call.fortran ? sizeof(MPI_Fint) : sizeof(MPI_Request)));
    }
    if (!call.has(Role::SendCounts) && !call.has(Role::RecvCounts)) {
        return;
    }
    // The last peer with data tells how long the lists must be at least.
    int peers[2] = {};
    forEachTransfer(call, [&peers](const Transfer& one) { peers[one.output() ? 1 : 0] = one.peer + 1; });
    for (const BufferRoles* roles : {&kSendRoles, &kRecvRoles}) {
        for (const Role role : {roles->counts, roles->offsets}) {
            if (call.has(role)) {
                const Word element = (call.spec->wide >> call.argument(role) & 1U) != 0 ? 8 : 4;
                places.checkArray(call, role == roles->counts ? PlaceUse::Counts : PlaceUse::Displacements,
                                  call.get(role), peers[roles == &kRecvRoles ? 1 : 0] * element);
            }
        }
    }
}

std::uint8_t operationOf(const LoggedCall& call) {
    if (call.get(Role::Operation) == 0) {
        return 0;
    }
    const auto* found = std::ranges::find(operations, call.get<MPI_Op>(Role::Operation));
    return found == std::end(operations) ? kUserOperation
                                         : std::uint8_t(kFirstPredefined + (found - operations));
}

void findOperations() {
    for (std::size_t i = 0; i < std::size(operations); ++i) {
        operations[i] = lookUpOperation(i);
    }
}

} // namespace stopline::preload
