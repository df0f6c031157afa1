package main

import (
	"fmt"
	"time"

	"github.com/vmware/govmomi/vim25/types"
)

const (
	bootDuration        = 300 * time.Millisecond
	bootRequests        = 40 // ends a boot sooner, since a client's simulated minutes may pass within bootDuration
	firstHost, lastHost = 10, 254
)

var (
	booting  []*machine           // in the order of their power-on
	leases   = map[*machine]int{} // the last byte of the address, which a machine keeps until it is destroyed
	requests = map[*machine]int{} // since the power-on of a booting machine
	nextHost = firstHost
)

// bootGuests lets the machines that have run long enough, or all of them, report their addresses.
func bootGuests(all bool) {
	var waiting []*machine
	for _, vm := range booting {
		count := requests[vm] + 1
		delete(requests, vm)
		switch {
		case !running(vm) || vm.Runtime.BootTime == nil:
		case all || time.Since(*vm.Runtime.BootTime) >= bootDuration || count >= bootRequests:
			reportAddresses(vm)
		default:
			requests[vm] = count
			waiting = append(waiting, vm)
		}
	}
	booting = waiting
}

// lease returns 0 if the subnet is full.
func lease(vm *machine) int {
	if settings.OneLease != 0 {
		leases[vm] = settings.OneLease
	}
	taken := map[int]bool{}
	for _, host := range leases {
		taken[host] = true
	}
	for tries := firstHost; leases[vm] == 0 && tries <= lastHost; tries++ {
		if !taken[nextHost] {
			leases[vm] = nextHost
		}
		if nextHost++; nextHost > lastHost {
			nextHost = firstHost
		}
	}
	return leases[vm]
}

func reportAddresses(vm *machine) {
	for _, device := range vm.Config.Hardware.Device {
		ethernet, ok := device.(types.BaseVirtualEthernetCard)
		if !ok {
			continue
		}
		card := ethernet.GetVirtualEthernetCard()
		if card.Connectable == nil || !card.Connectable.StartConnected || lease(vm) == 0 {
			continue
		}
		address, linkLocal := fmt.Sprint("10.78.0.", leases[vm]), fmt.Sprintf("fe80::250:56ff:fe80:%x", leases[vm])
		vm.Guest.IpAddress = address
		// vCenter promises no order, so the address that a client must skip comes first.
		vm.Guest.Net = []types.GuestNicInfo{{
			Network: networkName(card), IpAddress: []string{linkLocal, address},
			MacAddress: card.MacAddress, Connected: true, DeviceConfigId: card.Key,
			IpConfig: &types.NetIpConfigInfo{IpAddress: []types.NetIpConfigInfoIpAddress{
				{IpAddress: linkLocal, PrefixLength: 64, State: "unknown"}, {IpAddress: address, PrefixLength: 24, State: "preferred"},
			}},
		}}
	}
}
