#include "tracelib/preload/features/checks/local_arguments.h"

#include "tracelib/preload/rank/mpi/type_contents.h"

#include <cstdarg>
#include <cstdio>

namespace stopline::preload {

namespace {

/// Each check returns false at the first fault. The arguments are known by their positions.
class LocalCheck {
  public:
    explicit LocalCheck(const LoggedCall& call) : m_call(call) {}

    LocalFault run(LocalRule rule) {
        isValid(rule);
        return m_fault;
    }

  private:
    bool isValid(LocalRule rule) {
        switch (rule) {
        case LocalRule::GroupRanks:
        case LocalRule::GroupRanges:
        case LocalRule::TranslatedRanks:
            return group(rule);
        case LocalRule::TypeCount:
            return isCount("count", number(0));
        case LocalRule::TypeBlock:
            return isCount("count", number(0)) && isCount("blocklength", number(1));
        case LocalRule::TypeBlocks:
            return isCount("count", number(0)) && areCounts("array_of_blocklengths", 1, number(0));
        case LocalRule::Subarray:
            return subarray();
        case LocalRule::Dimensions:
            return dimensions();
        case LocalRule::AttachedBuffer:
            return isCount("size", m_call.words[1]) && (m_call.words[1] == 0 || isSet("buffer", 0));
        }
        return true;
    }

    [[nodiscard]] int number(int argument) const { return int(m_call.words[argument]); }
    [[nodiscard]] const int* list(int argument) const { return fromWord<const int*>(m_call.words[argument]); }

    /// "The `subject``index` of MPI_X `predicate`."
    __attribute__((format(printf, 4, 5))) bool reject(const char* subject, int index, const char* predicate,
                                                      ...) {
        char name[64];
        char rest[96];
        std::snprintf(name, sizeof name, index < 0 ? "%s" : "%s[%d]", subject, index);
        va_list arguments;
        va_start(arguments, predicate);
        std::vsnprintf(rest, sizeof rest, predicate, arguments);
        va_end(arguments);
        std::snprintf(m_fault.text, sizeof m_fault.text, "The argument %.40s of %.40s %s.", name,
                      m_call.spec->name, rest);
        return false;
    }

    bool isSet(const char* name, int argument) {
        return m_call.words[argument] != 0 || reject(name, -1, "is a null pointer");
    }

    bool isCount(const char* name, Word value, int index = -1) {
        return value >= 0 || reject(name, index, "is %ld, which is negative", value);
    }

    bool areCounts(const char* name, int argument, int length) {
        bool valid = length <= 0 || isSet(name, argument);
        for (int i = 0; valid && i < length; ++i) {
            valid = isCount(name, list(argument)[i], i);
        }
        return valid;
    }

    bool group(LocalRule rule) {
        const auto handle = fromWord<MPI_Group>(m_call.words[0]);
        const char* name = "ranks1";
        if (rule == LocalRule::GroupRanges) {
            name = "ranges";
        } else if (rule == LocalRule::GroupRanks) {
            name = "ranks";
        }
        if (handle == mpi.predefined.groupNull) {
            return reject(rule == LocalRule::TranslatedRanks ? "group1" : "group", -1, "is MPI_GROUP_NULL");
        }
        int size = 0;
        if (mpi.real.Group_size(handle, &size) != MPI_SUCCESS || number(1) == 0) {
            return true;
        }
        const WorkArea seen(rule == LocalRule::TranslatedRanks ? 0 : std::size_t(size));
        const auto take = [&](int index, std::int64_t member) {
            const char* const verb = rule == LocalRule::GroupRanges ? "includes" : "is";
            if (member < 0 || member >= size) {
                return reject(name, index, "%s %ld, but the ranks of its group are 0 to %d", verb, member,
                              size - 1);
            }
            return rule == LocalRule::TranslatedRanks || seen.data() == nullptr ||
                   std::exchange(seen.data()[member], 1) == 0 ||
                   reject(name, index, "repeats the rank %ld", member);
        };
        bool valid = isCount("n", number(1)) && isSet(name, 2);
        for (int i = 0; valid && i < number(1); ++i) {
            valid = rule == LocalRule::GroupRanges
                        ? range(i, take)
                        : (rule == LocalRule::TranslatedRanks && list(2)[i] == MPI_PROC_NULL) ||
                              take(i, list(2)[i]);
        }
        return valid;
    }

    template <typename Take>
    bool range(int index, Take take) {
        const auto [first, last, stride] = fromWord<const RankRange*>(m_call.words[2])[index];
        if (stride == 0) {
            return reject("ranges", index, "has a stride of zero");
        }
        if (stride > 0 ? first > last : first < last) {
            return reject("ranges", index, "cannot lead from %d to %d with a stride of %d", first, last,
                          stride);
        }
        bool valid = true;
        for (std::int64_t at = first; valid && (stride > 0 ? at <= last : at >= last); at += stride) {
            valid = take(index, at);
        }
        return valid;
    }

    bool subarray() {
        const int axes = number(0);
        bool valid = isCount("ndims", axes) && areCounts("array_of_sizes", 1, axes) &&
                     areCounts("array_of_subsizes", 2, axes) && areCounts("array_of_starts", 3, axes);
        for (int i = 0; valid && i < axes; ++i) {
            valid = list(3)[i] <= list(1)[i] - list(2)[i] ||
                    reject("array_of_starts", i, "is %d, so %d elements reach past the size of %d",
                           list(3)[i], list(2)[i], list(1)[i]);
        }
        return valid;
    }

    bool dimensions() {
        if (!isCount("nnodes", number(0)) || !isCount("ndims", number(1)) ||
            !areCounts("dims", 2, number(1))) {
            return false;
        }
        int left = number(0);
        for (int i = 0; i < number(1); ++i) {
            const int fixed = std::max(1, list(2)[i]);
            if (left % fixed != 0) {
                return reject("dims", i, "is %d, which does not fit %d nodes; a free dimension must be 0",
                              fixed, number(0));
            }
            left /= fixed;
        }
        return true;
    }

    const LoggedCall& m_call;
    LocalFault m_fault{};
};

} // namespace

LocalFault findLocalFault(LocalRule rule, const LoggedCall& call) {
    return LocalCheck(call).run(rule);
}

} // namespace stopline::preload
